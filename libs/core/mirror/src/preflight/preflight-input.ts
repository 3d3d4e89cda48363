import type { TopicConfig } from '@milena/config-schema';
import type { MetadataImage, MirrorLinkSettings } from '@milena/metadata';
import type { Failure, Result, Uuid } from '@milena/model';
import type { SourceConfig } from '../sync/plan-configs';

/** A topic of the source cluster, as the preflight check needs it. */
export interface PreflightTopic {
  readonly id: Uuid;
  readonly replicationFactor: number;
  /** The values of `PREFLIGHT_CONFIG_KEYS`. */
  readonly configs: readonly SourceConfig[];
}

/** What a broker has read from the source cluster. */
export interface PreflightSource {
  /** By name: the topics that the link selects or mirrors, and that of the schema registry. An error if one is unreadable. */
  readonly topics: ReadonlyMap<string, Result<PreflightTopic>>;
  /** The log start offsets of the source's partitions, by the name of a compacted mirror; -1 if one is unknown. */
  readonly compactedStarts: ReadonlyMap<string, readonly number[]>;
  /** Whether the source has a topic of the schema registry that is not known to be empty. */
  readonly hasSchemas: boolean;
  /** Why the ACLs cannot be read; undefined if they can, or if the link does not mirror them. */
  readonly aclsError: Failure | undefined;
  /** Why the quotas cannot be read; undefined if they can, or if the link does not mirror them. */
  readonly quotasError: Failure | undefined;
}

/** Something that the last round of a link could not sync. */
export interface SyncProblem {
  /** One or more sentences. */
  readonly message: string;
  /** The source topic that the problem is about. */
  readonly topic?: string;
  /** The mirror topics in which the problem's group has offsets. */
  readonly topicIds?: readonly Uuid[];
  /** Set if a promotion must wait, because something that it needs could not be read or written. */
  readonly blocksPromotion?: boolean;
  /** Set if a group would not continue here at the offsets that it has in the source. */
  readonly divergesGroup?: boolean;
}

/** The inputs of the preflight check. */
export interface PreflightInput {
  readonly image: MetadataImage;
  readonly clusterId: string;
  readonly schemasTopic: string;
  /** The configs of a topic of this cluster that sets none. */
  readonly defaults: TopicConfig;
  /** Empty for a link that is to be created. */
  readonly linkId: string;
  readonly settings: Pick<MirrorLinkSettings, 'topics' | 'mirrorsSchemas' | 'replicationFactor'>;
  /** The mirror topics that are to be promoted; none for the whole link. */
  readonly names: readonly string[];
  readonly source: PreflightSource;
  /** Undefined if the link is paused, or if the broker knows no round of it. */
  readonly syncProblems: readonly SyncProblem[] | undefined;
}
