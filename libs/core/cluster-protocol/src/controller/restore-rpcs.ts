import type { RestorableTopic, RestoreResponse, RestoreTopicsRequest, UpdateRestoreRequest } from '@milena/controller';
import { remoteLogStateOnWire } from '@milena/metadata';
import { producerId, type Offset } from '@milena/model';
import { RestoreService, type RestorableTopic as WireTopic } from '@milena/proto/controller/restore';
import { defineRpc } from '../rpc';
import { naturalFromWire, offsetFromWire, offsetOrNoneFromWire, uuidFromWire } from '../wire-values';
import { outcomeFromWire, outcomeToWire, type WireOutcome } from './wire-outcome';

function responseToWire({ result, metadataOffset }: RestoreResponse<unknown>) {
  return { ...outcomeToWire(result), metadataOffset: BigInt(metadataOffset) };
}

function responseFromWire<Value>(
  message: WireOutcome & { readonly metadataOffset: bigint },
  value: Value,
): RestoreResponse<Value> {
  return {
    result: outcomeFromWire(message, () => value),
    metadataOffset: offsetOrNoneFromWire(message.metadataOffset) as Offset,
  };
}

/** Begins or completes the restore from a backup. */
export const updateRestoreRpc = defineRpc(
  RestoreService.method.updateRestore,
  {
    toWire: (request: UpdateRestoreRequest) => ({
      ...request,
      asOfMs: BigInt(request.asOfMs),
      nextProducerId: BigInt(request.nextProducerId),
    }),
    fromWire: (message): UpdateRestoreRequest => ({
      principal: message.principal,
      sourceUrl: message.sourceUrl,
      generation: naturalFromWire(message.generation, 'generation'),
      isComplete: message.isComplete,
      recoveryPoint: message.recoveryPoint,
      asOfMs: offsetFromWire(message.asOfMs),
      nextProducerId: producerId(offsetFromWire(message.nextProducerId)),
      validateOnly: message.validateOnly,
      timeoutMs: naturalFromWire(message.timeoutMs, 'timeout'),
    }),
  },
  {
    toWire: (response: RestoreResponse<null>) => responseToWire(response),
    fromWire: (message): RestoreResponse<null> => responseFromWire(message, null),
  },
);

/** Creates the topics of a backup. The response has their replication factors. */
export const restoreTopicsRpc = defineRpc(
  RestoreService.method.restoreTopics,
  {
    toWire: (request: RestoreTopicsRequest) => ({ ...request, topics: request.topics.map(topicToWire) }),
    fromWire: (message): RestoreTopicsRequest => ({
      principal: message.principal,
      topics: message.topics.map(topicFromWire),
      hasNewIds: message.hasNewIds,
      validateOnly: message.validateOnly,
      timeoutMs: naturalFromWire(message.timeoutMs, 'timeout'),
    }),
  },
  {
    toWire: (response: RestoreResponse<readonly number[]>) => ({
      ...responseToWire(response),
      replicationFactors: response.result.ok ? [...response.result.value] : [],
    }),
    fromWire: (message): RestoreResponse<readonly number[]> => responseFromWire(message, message.replicationFactors),
  },
);

function topicToWire({ configs, remoteLogs, ...topic }: RestorableTopic) {
  return {
    ...topic,
    configs: [...configs].map(([name, value]) => ({ name, value })),
    remoteLogs: Object.fromEntries(
      [...remoteLogs].map(([index, state]) => [index, remoteLogStateOnWire.toWire(state)]),
    ),
  };
}

function topicFromWire(message: WireTopic): RestorableTopic {
  return {
    name: message.name,
    topicId: uuidFromWire(message.topicId),
    partitionCount: naturalFromWire(message.partitionCount, 'count of partitions'),
    replicationFactor: naturalFromWire(message.replicationFactor, 'replication factor'),
    leaderEpoch: naturalFromWire(message.leaderEpoch, 'leader epoch'),
    configs: new Map(message.configs.map(({ name, value }) => [name, value])),
    remoteLogs: new Map(
      Object.entries(message.remoteLogs).map(([index, state]) => [
        naturalFromWire(Number(index), 'partition'),
        remoteLogStateOnWire.fromWire(state),
      ]),
    ),
  };
}
