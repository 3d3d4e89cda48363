import type {
  Acl,
  ClientQuotaRecord,
  MirrorCheckpoint,
  MirrorCutover,
  MirrorLinkSettings,
  MirrorPromotion,
  MirrorStop,
} from '@milena/metadata';
import type { Offset, Result, Uuid } from '@milena/model';

/** Maximum number of topics in a SyncMirrorTopics request, whose records, with all configs, are one batch. */
export const MIRROR_SYNC_TOPICS_MAX = 250;

/** Maximum number of items in a broker's other requests: failed topics, reports, ACLs or quotas. */
export const MIRROR_REPORTS_MAX = 1_000;

/** The response to a request about links or mirror topics. */
export interface MirrorResponse<Value = null> {
  readonly result: Result<Value>;
  /** Offset of the last metadata record written for the request; NO_OFFSET if none was written. */
  readonly metadataOffset: Offset;
}

/** The response to a request whose items fail independently: one result per item, in the order of the request. */
export type MirrorBatchResponse = MirrorResponse<readonly Result<null>[]>;

/** The fields of every request of an administrator about links. */
export interface MirrorAdminRequest {
  readonly principal: string;
  readonly validateOnly: boolean;
  readonly timeoutMs: number;
}

/** CreateMirrorLink request. */
export interface CreateMirrorLinkRequest extends MirrorAdminRequest {
  readonly name: string;
  /** The cluster id that a broker has read from the source cluster. */
  readonly sourceClusterId: string;
  readonly settings: MirrorLinkSettings;
}

/** UpdateMirrorLink request. */
export interface UpdateMirrorLinkRequest extends MirrorAdminRequest {
  readonly linkId: Uuid;
  /** The version of the link from which `settings` were derived. */
  readonly linkVersion: number;
  /** All settings, with the secrets. */
  readonly settings: MirrorLinkSettings;
}

/** DeleteMirrorLink request. */
export interface DeleteMirrorLinkRequest extends MirrorAdminRequest {
  readonly linkId: Uuid;
}

/** The end offsets of a topic's partitions in both clusters. */
export interface MirrorTopicCutover {
  readonly topicId: Uuid;
  /** In order of partition index. */
  readonly partitions: readonly MirrorCutover[];
}

/** An action on mirror topics, with its arguments. */
export type MirrorChange =
  | { readonly action: 'pause' }
  /**
   * With `truncates`, the partitions that a truncation of the source has stopped are truncated too. With
   * `acceptsMissedTombstones`, the partitions that may have missed tombstones continue too.
   */
  | { readonly action: 'resume'; readonly truncates: boolean; readonly acceptsMissedTombstones: boolean }
  /** The caller chooses the promotion's id, so that a retry of the request names the same promotion. */
  | { readonly action: 'promote'; readonly promotion: MirrorPromotion }
  /** `cutovers` are the last known end offsets. Topics and partitions may be missing. */
  | { readonly action: 'failover'; readonly cutovers: readonly MirrorTopicCutover[] };

/** ChangeMirrorState request. */
export interface ChangeMirrorStateRequest extends MirrorAdminRequest {
  readonly linkId: Uuid;
  /** Empty for the link and all its topics. */
  readonly topicIds: readonly Uuid[];
  readonly change: MirrorChange;
}

/** A topic of the source cluster, as the link coordinator has seen it. */
export interface SyncedMirrorTopic {
  readonly name: string;
  readonly sourceTopicId: Uuid;
  /** The version of the mirror topic that the sender has seen; 0 to create it. */
  readonly version: number;
  readonly partitionCount: number;
  /** The replication factor in the source cluster. */
  readonly replicationFactor: number;
  /** The configs to set, or with an undefined value to delete. Other configs stay as they are. */
  readonly configs: readonly { readonly name: string; readonly value: string | undefined }[];
}

/** The fields of every request with which the link coordinator copies something from the source. */
export interface LinkCoordinatorRequest {
  readonly principal: string;
  readonly linkId: Uuid;
  /** The version of the link when the sender began to read the source. */
  readonly linkVersion: number;
}

/** SyncMirrorTopics request. */
export interface SyncMirrorTopicsRequest extends LinkCoordinatorRequest {
  /** At most MIRROR_SYNC_TOPICS_MAX, with at most MAX_NEW_PARTITIONS new partitions together. */
  readonly topics: readonly SyncedMirrorTopic[];
}

/** FailMirrorTopics request. */
export interface FailMirrorTopicsRequest {
  readonly principal: string;
  /** At most MIRROR_REPORTS_MAX. `version` is that of the mirror topic when the sender began to check its source. */
  readonly topics: readonly { readonly topicId: Uuid; readonly version: number; readonly failure: string }[];
}

/** CompleteMirrorPromotion request. */
export interface CompleteMirrorPromotionRequest {
  readonly principal: string;
  readonly linkId: Uuid;
  readonly promotionId: Uuid;
  /** The end offsets of all partitions of all topics that are `promoting` with this promotion. */
  readonly cutovers: readonly MirrorTopicCutover[];
  readonly timeoutMs: number;
}

/** What the leader of a mirror partition needs the metadata log to hold. */
export type MirrorPartitionEvent =
  /** The leader must append a batch with the leader epoch `epoch`, which is above its own. */
  | { readonly kind: 'raise-epoch'; readonly epoch: number }
  | { readonly kind: 'stop'; readonly stop: MirrorStop }
  | { readonly kind: 'checkpoint'; readonly checkpoint: MirrorCheckpoint }
  /** The source has deleted these offsets before they were mirrored. The log continues at `endOffset`, also if there are none. */
  | { readonly kind: 'missed'; readonly startOffset: Offset; readonly endOffset: Offset }
  /** The partition was cut over at `endOffset`, which aborted transactions from `stableOffset` on. */
  | { readonly kind: 'cutover'; readonly stableOffset: Offset; readonly endOffset: Offset };

/** A report of the leader of a mirror partition. */
export interface MirrorPartitionReport {
  readonly topicId: Uuid;
  readonly partition: number;
  readonly leaderEpoch: number;
  readonly event: MirrorPartitionEvent;
}

/** ReportMirrorPartitions request. */
export interface ReportMirrorPartitionsRequest {
  readonly principal: string;
  readonly brokerId: number;
  readonly brokerEpoch: number;
  /** At most MIRROR_REPORTS_MAX, and one per partition. */
  readonly reports: readonly MirrorPartitionReport[];
}

/** SyncMirroredAcls request. */
export interface SyncMirroredAclsRequest extends LinkCoordinatorRequest {
  /** At most MIRROR_REPORTS_MAX. */
  readonly acls: readonly Acl[];
  /** True if the source no longer has the ACLs, false if it has them. */
  readonly isRevoked: boolean;
}

/** SyncMirroredQuotas request. */
export interface SyncMirroredQuotasRequest extends LinkCoordinatorRequest {
  /** At most MIRROR_REPORTS_MAX. A quota without a value is one that the source no longer has. */
  readonly quotas: readonly ClientQuotaRecord[];
}

/** ReplaceSchemasTopic request. The topic's leader had applied `linkVersion` when it reported an empty log. */
export interface ReplaceSchemasTopicRequest extends LinkCoordinatorRequest {
  readonly topicId: Uuid;
  readonly sourceTopicId: Uuid;
}
