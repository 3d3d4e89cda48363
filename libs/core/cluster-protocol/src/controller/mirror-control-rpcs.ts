import { MalformedInput } from '@milena/bytes';
import type {
  ChangeMirrorStateRequest,
  CompleteMirrorPromotionRequest,
  CreateMirrorLinkRequest,
  DeleteMirrorLinkRequest,
  FailMirrorTopicsRequest,
  LinkCoordinatorRequest,
  MirrorAdminRequest,
  MirrorBatchResponse,
  MirrorChange,
  MirrorPartitionEvent,
  MirrorResponse,
  MirrorTopicCutover,
  ReplaceSchemasTopicRequest,
  ReportMirrorPartitionsRequest,
  SyncMirroredAclsRequest,
  SyncMirroredQuotasRequest,
  SyncMirrorTopicsRequest,
  UpdateMirrorLinkRequest,
} from '@milena/controller';
import {
  mirrorCheckpointOnWire,
  mirrorCutoverOnWire,
  mirrorLinkSettingsOnWire,
  mirrorPromotionOnWire,
  mirrorStopOnWire,
  numberedAcl,
  readAcl,
  recordMessageOf,
} from '@milena/metadata';
import { unreachable, type Offset } from '@milena/model';
import {
  MirrorControlService,
  type ChangeMirrorStateRequest as WireChange,
  type MirrorOutcome,
  type MirrorTopicCutover as WireCutover,
  type ReportMirrorPartitionsRequest_Report as WireReport,
} from '@milena/proto/controller/mirror';
import { defineRpc } from '../rpc';
import { naturalFromWire, offsetFromWire, offsetOrNoneFromWire, uuidFromWire } from '../wire-values';
import { outcomeFromWire, outcomeToWire } from './wire-outcome';

interface WireResponse {
  readonly outcome?: MirrorOutcome | undefined;
}

const METHODS = MirrorControlService.method;
const quotaMessage = recordMessageOf('ClientQuotaRecord');

const SINGLE_RESPONSE = {
  toWire: (response: MirrorResponse) => ({ outcome: responseToWire(response) }),
  fromWire: (message: WireResponse): MirrorResponse => responseFromWire(message, () => null),
};

const BATCH_RESPONSE = {
  toWire: (response: MirrorBatchResponse) => ({
    outcome: {
      ...responseToWire(response),
      items: response.result.ok ? response.result.value.map(outcomeToWire) : [],
    },
  }),
  fromWire: (message: WireResponse): MirrorBatchResponse =>
    responseFromWire(message, ({ items }) => items.map((item) => outcomeFromWire(item, () => null))),
};

/** Creates a mirror link. */
export const createMirrorLinkRpc = defineRpc(
  METHODS.createMirrorLink,
  {
    toWire: (request: CreateMirrorLinkRequest) => ({
      ...request,
      settings: mirrorLinkSettingsOnWire.toWire(request.settings),
    }),
    fromWire: (message): CreateMirrorLinkRequest => ({
      ...adminFromWire(message),
      name: message.name,
      sourceClusterId: message.sourceClusterId,
      settings: mirrorLinkSettingsOnWire.fromWire(message.settings),
    }),
  },
  SINGLE_RESPONSE,
);

/** Replaces the settings of a mirror link. */
export const updateMirrorLinkRpc = defineRpc(
  METHODS.updateMirrorLink,
  {
    toWire: (request: UpdateMirrorLinkRequest) => ({
      ...request,
      linkVersion: BigInt(request.linkVersion),
      settings: mirrorLinkSettingsOnWire.toWire(request.settings),
    }),
    fromWire: (message): UpdateMirrorLinkRequest => ({
      ...adminFromWire(message),
      linkId: uuidFromWire(message.linkId),
      linkVersion: offsetFromWire(message.linkVersion),
      settings: mirrorLinkSettingsOnWire.fromWire(message.settings),
    }),
  },
  SINGLE_RESPONSE,
);

/** Deletes a mirror link that has no read-only topics. */
export const deleteMirrorLinkRpc = defineRpc(
  METHODS.deleteMirrorLink,
  {
    toWire: (request: DeleteMirrorLinkRequest) => request,
    fromWire: (message): DeleteMirrorLinkRequest => ({
      ...adminFromWire(message),
      linkId: uuidFromWire(message.linkId),
    }),
  },
  SINGLE_RESPONSE,
);

/** Pauses, resumes, promotes or fails over mirror topics, or a link with all its topics. */
export const changeMirrorStateRpc = defineRpc(
  METHODS.changeMirrorState,
  {
    toWire: ({ change, ...request }: ChangeMirrorStateRequest) => ({
      ...request,
      topicIds: [...request.topicIds],
      action: change.action,
      truncates: change.action === 'resume' && change.truncates,
      acceptsMissedTombstones: change.action === 'resume' && change.acceptsMissedTombstones,
      ...(change.action === 'promote' && { promotion: mirrorPromotionOnWire.toWire(change.promotion) }),
      cutovers: change.action === 'failover' ? change.cutovers.map(cutoverToWire) : [],
    }),
    fromWire: (message): ChangeMirrorStateRequest => ({
      ...adminFromWire(message),
      linkId: uuidFromWire(message.linkId),
      topicIds: message.topicIds.map(uuidFromWire),
      change: changeFromWire(message),
    }),
  },
  SINGLE_RESPONSE,
);

/** Creates mirror topics, adds their partitions and sets their configs. */
export const syncMirrorTopicsRpc = defineRpc(
  METHODS.syncMirrorTopics,
  {
    toWire: (request: SyncMirrorTopicsRequest) => ({
      ...request,
      linkVersion: BigInt(request.linkVersion),
      topics: request.topics.map((topic) => ({
        ...topic,
        version: BigInt(topic.version),
        configs: topic.configs.map(({ name, value }) => ({ name, ...(value !== undefined && { value }) })),
      })),
    }),
    fromWire: (message): SyncMirrorTopicsRequest => ({
      ...coordinatorFromWire(message),
      topics: message.topics.map((topic) => ({
        name: topic.name,
        sourceTopicId: uuidFromWire(topic.sourceTopicId),
        version: offsetFromWire(topic.version),
        partitionCount: naturalFromWire(topic.partitionCount, 'count of partitions'),
        replicationFactor: naturalFromWire(topic.replicationFactor, 'replication factor'),
        configs: topic.configs.map(({ name, value }) => ({ name, value })),
      })),
    }),
  },
  BATCH_RESPONSE,
);

/** Marks mirror topics whose source topic was deleted or re-created as failed. */
export const failMirrorTopicsRpc = defineRpc(
  METHODS.failMirrorTopics,
  {
    toWire: ({ principal, topics }: FailMirrorTopicsRequest) => ({
      principal,
      topics: topics.map((topic) => ({ ...topic, version: BigInt(topic.version) })),
    }),
    fromWire: ({ principal, topics }): FailMirrorTopicsRequest => ({
      principal,
      topics: topics.map(({ topicId, version, failure }) => ({
        topicId: uuidFromWire(topicId),
        version: offsetFromWire(version),
        failure,
      })),
    }),
  },
  BATCH_RESPONSE,
);

/** Makes the topics of a promotion writable. */
export const completeMirrorPromotionRpc = defineRpc(
  METHODS.completeMirrorPromotion,
  {
    toWire: (request: CompleteMirrorPromotionRequest) => ({
      ...request,
      cutovers: request.cutovers.map(cutoverToWire),
    }),
    fromWire: (message): CompleteMirrorPromotionRequest => ({
      principal: message.principal,
      linkId: uuidFromWire(message.linkId),
      promotionId: uuidFromWire(message.promotionId),
      cutovers: message.cutovers.map(cutoverFromWire),
      timeoutMs: naturalFromWire(message.timeoutMs, 'timeout'),
    }),
  },
  SINGLE_RESPONSE,
);

/** Raises the leader epochs of mirror partitions that a broker leads, stops them, or counts their missed offsets. */
export const reportMirrorPartitionsRpc = defineRpc(
  METHODS.reportMirrorPartitions,
  {
    toWire: (request: ReportMirrorPartitionsRequest) => ({
      ...request,
      brokerEpoch: BigInt(request.brokerEpoch),
      reports: request.reports.map(({ topicId, partition, leaderEpoch, event }) => ({
        topicId,
        partitionIndex: partition,
        leaderEpoch,
        event: eventToWire(event),
      })),
    }),
    fromWire: (message): ReportMirrorPartitionsRequest => ({
      principal: message.principal,
      brokerId: naturalFromWire(message.brokerId, 'broker id'),
      brokerEpoch: offsetFromWire(message.brokerEpoch),
      reports: message.reports.map(({ topicId, partitionIndex, leaderEpoch, event }) => ({
        topicId: uuidFromWire(topicId),
        partition: naturalFromWire(partitionIndex, 'partition'),
        leaderEpoch: naturalFromWire(leaderEpoch, 'leader epoch'),
        event: eventFromWire(event),
      })),
    }),
  },
  BATCH_RESPONSE,
);

/** Creates ACLs of a link's source, or deletes those that the link has created. */
export const syncMirroredAclsRpc = defineRpc(
  METHODS.syncMirroredAcls,
  {
    toWire: (request: SyncMirroredAclsRequest) => ({
      ...request,
      linkVersion: BigInt(request.linkVersion),
      acls: request.acls.map(numberedAcl),
    }),
    fromWire: (message): SyncMirroredAclsRequest => ({
      ...coordinatorFromWire(message),
      acls: message.acls.map(readAcl),
      isRevoked: message.isRevoked,
    }),
  },
  SINGLE_RESPONSE,
);

/** Sets client quotas of a link's source, or removes those that the link has set. */
export const syncMirroredQuotasRpc = defineRpc(
  METHODS.syncMirroredQuotas,
  {
    toWire: (request: SyncMirroredQuotasRequest) => ({
      ...request,
      linkVersion: BigInt(request.linkVersion),
      quotas: request.quotas.map(quotaMessage.toMessage),
    }),
    fromWire: (message): SyncMirroredQuotasRequest => ({
      ...coordinatorFromWire(message),
      quotas: message.quotas.map(quotaMessage.fromMessage),
    }),
  },
  BATCH_RESPONSE,
);

/** Replaces the empty topic of the schema registry with a mirror topic. */
export const replaceSchemasTopicRpc = defineRpc(
  METHODS.replaceSchemasTopic,
  {
    toWire: (request: ReplaceSchemasTopicRequest) => ({ ...request, linkVersion: BigInt(request.linkVersion) }),
    fromWire: (message): ReplaceSchemasTopicRequest => ({
      ...coordinatorFromWire(message),
      topicId: uuidFromWire(message.topicId),
      sourceTopicId: uuidFromWire(message.sourceTopicId),
    }),
  },
  SINGLE_RESPONSE,
);

function coordinatorFromWire({
  principal,
  linkId,
  linkVersion,
}: Omit<LinkCoordinatorRequest, 'linkVersion'> & { readonly linkVersion: bigint }): LinkCoordinatorRequest {
  return { principal, linkId: uuidFromWire(linkId), linkVersion: offsetFromWire(linkVersion) };
}

function responseToWire({ result, metadataOffset }: MirrorResponse<unknown>) {
  return { ...outcomeToWire(result), metadataOffset: BigInt(metadataOffset) };
}

function responseFromWire<Value>(
  { outcome }: WireResponse,
  value: (present: MirrorOutcome) => Value,
): MirrorResponse<Value> {
  if (outcome === undefined) throw new MalformedInput('the outcome is missing');
  return {
    result: outcomeFromWire(outcome, () => value(outcome)),
    metadataOffset: offsetOrNoneFromWire(outcome.metadataOffset) as Offset,
  };
}

function adminFromWire({ principal, validateOnly, timeoutMs }: MirrorAdminRequest): MirrorAdminRequest {
  return { principal, validateOnly, timeoutMs: naturalFromWire(timeoutMs, 'timeout') };
}

function cutoverToWire({ topicId, partitions }: MirrorTopicCutover) {
  return { topicId, partitions: partitions.map(mirrorCutoverOnWire.toWire) };
}

function cutoverFromWire({ topicId, partitions }: WireCutover): MirrorTopicCutover {
  return { topicId: uuidFromWire(topicId), partitions: partitions.map(mirrorCutoverOnWire.fromWire) };
}

function changeFromWire({ action, truncates, acceptsMissedTombstones, promotion, cutovers }: WireChange): MirrorChange {
  if (action === 'pause') return { action };
  if (action === 'resume') return { action, truncates, acceptsMissedTombstones };
  if (action === 'failover') return { action, cutovers: cutovers.map(cutoverFromWire) };
  if (action !== 'promote') throw new MalformedInput('unknown action on mirror topics');
  const read = mirrorPromotionOnWire.fromWire(promotion);
  // Every topic of the promotion has a copy of it.
  if (read.traceparent.length > 255) throw new MalformedInput('invalid traceparent');
  return { action, promotion: { ...read, id: uuidFromWire(read.id) } };
}

function eventToWire(event: MirrorPartitionEvent) {
  switch (event.kind) {
    case 'raise-epoch':
      return { case: 'sourceEpoch', value: event.epoch } as const;
    case 'stop':
      return { case: 'stop', value: mirrorStopOnWire.toWire(event.stop) } as const;
    case 'checkpoint':
      return { case: 'checkpoint', value: mirrorCheckpointOnWire.toWire(event.checkpoint) } as const;
    case 'missed': {
      const value = { startOffset: BigInt(event.startOffset), endOffset: BigInt(event.endOffset) };
      return { case: 'missed', value } as const;
    }
    case 'cutover': {
      const value = { stableOffset: BigInt(event.stableOffset), endOffset: BigInt(event.endOffset) };
      return { case: 'cutover', value } as const;
    }
    default:
      return unreachable(event);
  }
}

function eventFromWire({ case: kind, value }: WireReport['event']): MirrorPartitionEvent {
  if (kind === 'sourceEpoch') return { kind: 'raise-epoch', epoch: naturalFromWire(value, 'leader epoch') };
  if (kind === 'stop') return { kind, stop: mirrorStopOnWire.fromWire(value) };
  if (kind === 'checkpoint') return { kind, checkpoint: mirrorCheckpointOnWire.fromWire(value) };
  if (kind === 'cutover')
    return { kind, stableOffset: offsetFromWire(value.stableOffset), endOffset: offsetFromWire(value.endOffset) };
  if (kind === undefined) throw new MalformedInput('the event of a mirror partition is missing');
  return { kind, startOffset: offsetFromWire(value.startOffset), endOffset: offsetFromWire(value.endOffset) };
}
