import type { MessageInitShape, MessageShape } from '@bufbuild/protobuf';
import { Map } from 'immutable';
import { MalformedInput } from '@milena/bytes';
import { invariant, REMOTE_LOG_VERSION_STEP, type RemoteLogState, type Uuid } from '@milena/model';
import {
  RemoteLogRecordSchema,
  RemoteStorageRecordSchema,
  RemoteTombstoneRecordSchema,
  RemoveRemoteTombstoneRecordSchema,
  type RemoteLogStateSchema,
} from '@milena/proto/metadata/remote_log_records';
import { recordMessage } from '../codec/record-message';
import { longFromWire, offsetFromWire } from '../codec/wire-values';
import { DELETED_DEFINITIONS_LEVEL, REMOTE_STORAGE_FEATURE } from '../supported-features';
import type { TopicsDelta } from '../topics-delta';
import type { FeatureParts } from './feature-record-types';
import type { PartTable, RecordTypes } from './record-type';
import { sortedBy } from './sorted-by';

/** Replaces the state of the remote log of a partition. */
export interface RemoteLogRecord extends RemoteLogState {
  readonly type: 'RemoteLogRecord';
  readonly topicId: Uuid;
  readonly partitionId: number;
}

/** A cluster's claim to its prefix in the object store (decision 91). */
export interface RemoteStorageState {
  readonly storageId: Uuid;
  /** The generation of the last take-over of the store; 0 if there was none. */
  readonly generation: number;
  /**
   * Eight hexadecimal digits in the name of each object of this generation; zeros before the first heartbeat. Empty if a
   * version without heartbeats has written the claim, or one without those zeros, and no heartbeat has followed.
   */
  readonly ownerTag: string;
  /** The name of the newest heartbeat object, which may not be written yet; empty before the first. */
  readonly heartbeat: string;
  /** The name of the heartbeat object before it, which is written; empty for the first heartbeat of a generation. */
  readonly previousHeartbeat: string;
  /** Whether retention deletes no records of tiered partitions, until an operator resumes it. */
  readonly isRetentionPaused: boolean;
  /** Unset until the first recovery point of the backup has begun. */
  readonly recoveryPoints?: RecoveryPoints;
}

/** The recovery points of a cluster's backup, which are numbered from 1 (decision 99). */
export interface RecoveryPoints {
  /** The sequence number of the last point that has begun. */
  readonly begun: number;
  /** The round of uploads that this point has begun last, from 1. */
  readonly round: number;
  /** The sequence number of the last complete point; 0 if this generation has none. */
  readonly complete: number;
  /** The time of that point, in milliseconds since 1970; 0 if there is none. */
  readonly timeMs: number;
}

/** Replaces the cluster's claim to its prefix. A higher generation is a take-over: see `takeOver`. */
export interface RemoteStorageRecord extends RemoteStorageState {
  readonly type: 'RemoteStorageRecord';
}

/** Bounds the definitions of deleted topics while no recovery point completes. */
const DEFINITIONS_MAX = 10_000;

/** What an administrator has chosen for a topic. */
export interface TopicDefinition {
  readonly partitionCount: number;
  readonly replicationFactor: number;
  readonly configs: Readonly<Record<string, string>>;
}

interface DeletedDefinition extends TopicDefinition {
  /** The last recovery point that had begun before the deletion. The next one has this definition. */
  readonly begunPoint: number;
}

/** A deleted topic that may still have objects. Only in snapshots: in the log, a RemoveTopicRecord implies it. */
export interface RemoteTombstoneRecord {
  readonly type: 'RemoteTombstoneRecord';
  readonly topicId: Uuid;
  readonly name: string;
  /** If set, the record is an entry of `deletedDefinitions` instead. */
  readonly definition?: DeletedDefinition;
}

/** Removes the tombstone of a deleted topic whose objects have been deleted. */
export interface RemoveRemoteTombstoneRecord {
  readonly type: 'RemoveRemoteTombstoneRecord';
  readonly topicId: Uuid;
}

export type AnyRemoteLogRecord =
  RemoteLogRecord | RemoteStorageRecord | RemoteTombstoneRecord | RemoveRemoteTombstoneRecord;

export interface RemoteLogParts {
  remoteStorage: RemoteStorageState | undefined;
  /** By topic id and partition index. */
  remoteLogs: Map<Uuid, Map<number, RemoteLogState>>;
  /** The names of deleted topics by id. */
  remoteTombstones: Map<Uuid, string>;
  /** The last definitions of deleted topics by id, until a recovery point has them. */
  deletedDefinitions: Map<Uuid, { readonly name: string; readonly definition: DeletedDefinition }>;
}

export interface RemoteLogDraft extends RemoteLogParts, FeatureParts {
  readonly topics: TopicsDelta;
  readonly changedRemoteLogs: globalThis.Map<Uuid, Set<number>>;
}

/** Converts a RemoteLogState to and from its protobuf message. `fromWire` throws MalformedInput if it is out of range. */
export const remoteLogStateOnWire = {
  toWire: (state: RemoteLogState): MessageInitShape<typeof RemoteLogStateSchema> => ({
    version: BigInt(state.version),
    startOffset: BigInt(state.startOffset),
    endOffset: BigInt(state.endOffset),
    lastEpoch: state.lastEpoch,
    sizeBytes: BigInt(state.sizeBytes),
    segmentCount: state.segmentCount,
    // Producers choose timestamps, and may exceed the range that `fromWire` accepts.
    maxTimestamp: BigInt(Math.max(-1, Math.min(Math.floor(state.maxTimestamp), Number.MAX_SAFE_INTEGER))),
    manifest: state.manifest,
    ...(state.localStarts !== undefined && {
      lowestLocalStartOffset: BigInt(state.localStarts.lowest),
      unreportedReplicas: [...state.localStarts.unreported],
    }),
  }),
  fromWire(message: MessageShape<typeof RemoteLogStateSchema> | undefined): RemoteLogState {
    if (message === undefined) throw new MalformedInput('the state of the remote log is missing');
    return {
      version: longFromWire(message.version),
      startOffset: offsetFromWire(message.startOffset),
      endOffset: offsetFromWire(message.endOffset),
      lastEpoch: message.lastEpoch,
      sizeBytes: longFromWire(message.sizeBytes),
      segmentCount: message.segmentCount,
      maxTimestamp: longFromWire(message.maxTimestamp),
      manifest: message.manifest,
      ...(message.lowestLocalStartOffset !== undefined && {
        localStarts: { lowest: offsetFromWire(message.lowestLocalStartOffset), unreported: message.unreportedReplicas },
      }),
    };
  },
};

/** Converts a RemoteStorageState to and from its protobuf message. `fromWire` throws MalformedInput. */
export const remoteStorageOnWire = {
  toWire: (state: RemoteStorageState): MessageInitShape<typeof RemoteStorageRecordSchema> =>
    convertStorage(state, BigInt),
  fromWire: (message: MessageShape<typeof RemoteStorageRecordSchema>): RemoteStorageState =>
    convertStorage(message, longFromWire),
};

type StorageWith<Long> = Omit<RemoteStorageState, 'recoveryPoints'> & {
  readonly recoveryPoints?: Readonly<Record<keyof RecoveryPoints, Long>> | undefined;
};

function convertStorage<From, To>(state: StorageWith<From>, convert: (value: From) => To) {
  const { storageId, generation, ownerTag, heartbeat, previousHeartbeat, isRetentionPaused } = state;
  const claim = { storageId, generation, ownerTag, heartbeat, previousHeartbeat, isRetentionPaused };
  if (state.recoveryPoints === undefined) return claim;
  const { begun, round, complete, timeMs } = state.recoveryPoints;
  return {
    ...claim,
    recoveryPoints: {
      begun: convert(begun),
      round: convert(round),
      complete: convert(complete),
      timeMs: convert(timeMs),
    },
  };
}

/**
 * Each former owner has written later versions, which a restore would prefer. And it may still have the topics that this
 * cluster deleted while it could not delete objects. One record does this, because a batch could not hold all partitions.
 */
function takeOver(draft: RemoteLogDraft, generations: number): void {
  draft.remoteLogs = draft.remoteLogs.map((ofTopic) =>
    ofTopic.map((state) => ({ ...state, version: state.version + generations * REMOTE_LOG_VERSION_STEP })),
  );
  for (const [topicId, ofTopic] of draft.remoteLogs) draft.changedRemoteLogs.set(topicId, new Set(ofTopic.keys()));
  draft.remoteTombstones = Map();
  draft.deletedDefinitions = Map();
}

export const REMOTE_LOG_RECORD_TYPES: RecordTypes<AnyRemoteLogRecord, RemoteLogDraft> = {
  RemoteLogRecord: {
    id: 107,
    message: recordMessage(
      RemoteLogRecordSchema,
      (record: RemoteLogRecord) => ({
        topicId: record.topicId,
        partitionId: record.partitionId,
        state: remoteLogStateOnWire.toWire(record),
      }),
      ({ topicId, partitionId, state }) => ({
        type: 'RemoteLogRecord',
        topicId,
        partitionId,
        ...remoteLogStateOnWire.fromWire(state),
      }),
    ),
    replay: (draft, { type: _type, topicId, partitionId, ...state }) => {
      const exists = draft.topics.hasPartition(topicId, partitionId);
      invariant(exists, 'a remote log must belong to an existing partition', { topicId, partitionId });
      const ofTopic = draft.remoteLogs.get(topicId) ?? Map<number, RemoteLogState>();
      draft.remoteLogs = draft.remoteLogs.set(topicId, ofTopic.set(partitionId, state));
      draft.changedRemoteLogs.set(
        topicId,
        (draft.changedRemoteLogs.get(topicId) ?? new Set<number>()).add(partitionId),
      );
    },
  },
  RemoteStorageRecord: {
    id: 108,
    message: recordMessage(
      RemoteStorageRecordSchema,
      (record: RemoteStorageRecord) => remoteStorageOnWire.toWire(record),
      (message) => ({ type: 'RemoteStorageRecord', ...remoteStorageOnWire.fromWire(message) }),
    ),
    replay: (draft, { type: _type, ...state }) => {
      const generations = state.generation - (draft.remoteStorage?.generation ?? Infinity);
      if (generations > 0) takeOver(draft, generations);
      const complete = state.recoveryPoints?.complete ?? 0;
      if (complete !== draft.remoteStorage?.recoveryPoints?.complete && !draft.deletedDefinitions.isEmpty())
        draft.deletedDefinitions = draft.deletedDefinitions.filter(
          ({ definition }) => definition.begunPoint >= complete,
        );
      draft.remoteStorage = state;
    },
  },
  RemoteTombstoneRecord: {
    id: 109,
    message: recordMessage(
      RemoteTombstoneRecordSchema,
      ({ topicId, name, definition }: RemoteTombstoneRecord) => ({
        topicId,
        name,
        ...(definition && { definition: { ...definition, begunPoint: BigInt(definition.begunPoint) } }),
      }),
      ({ topicId, name, definition }) => {
        const tombstone = { type: 'RemoteTombstoneRecord', topicId, name } as const;
        if (definition === undefined) return tombstone;
        const { partitionCount, replicationFactor, configs } = definition;
        const begunPoint = longFromWire(definition.begunPoint);
        return { ...tombstone, definition: { partitionCount, replicationFactor, configs: { ...configs }, begunPoint } };
      },
    ),
    replay: (draft, { topicId, name, definition }) => {
      if (definition === undefined) draft.remoteTombstones = draft.remoteTombstones.set(topicId, name);
      else draft.deletedDefinitions = draft.deletedDefinitions.set(topicId, { name, definition });
    },
  },
  RemoveRemoteTombstoneRecord: {
    id: 110,
    message: recordMessage(
      RemoveRemoteTombstoneRecordSchema,
      ({ topicId }: RemoveRemoteTombstoneRecord) => ({ topicId }),
      ({ topicId }) => ({ type: 'RemoveRemoteTombstoneRecord', topicId }),
    ),
    replay: (draft, { topicId }) => {
      draft.remoteTombstones = draft.remoteTombstones.delete(topicId);
    },
  },
};

export const REMOTE_LOG_PARTS: PartTable<RemoteLogParts, AnyRemoteLogRecord> = {
  remoteStorage: {
    empty: undefined,
    snapshot: (state) => (state === undefined ? [] : [{ type: 'RemoteStorageRecord', ...state }]),
  },
  remoteLogs: {
    empty: Map(),
    *snapshot(remoteLogs) {
      for (const [topicId, ofTopic] of sortedBy(remoteLogs, ([id]) => id)) {
        for (const [partitionId, state] of sortedBy(ofTopic, ([index]) => index))
          yield { type: 'RemoteLogRecord', topicId, partitionId, ...state };
      }
    },
  },
  remoteTombstones: {
    empty: Map(),
    *snapshot(tombstones) {
      for (const [topicId, name] of sortedBy(tombstones, ([id]) => id))
        yield { type: 'RemoteTombstoneRecord', topicId, name };
    },
  },
  deletedDefinitions: {
    empty: Map(),
    *snapshot(definitions) {
      for (const [topicId, deleted] of sortedBy(definitions, ([id]) => id))
        yield { type: 'RemoteTombstoneRecord', topicId, ...deleted };
    },
  },
};

/** Retains the definition of a deleted topic for the next recovery point, if the cluster makes points and its feature level allows it. */
export function retainDefinition(
  draft: RemoteLogDraft,
  { id, name }: { readonly id: Uuid; readonly name: string },
  { configs, ...size }: Omit<TopicDefinition, 'configs'> & { readonly configs: Map<string, string> | undefined },
): void {
  if ((draft.features.get(REMOTE_STORAGE_FEATURE) ?? 0) < DELETED_DEFINITIONS_LEVEL) return;
  const begunPoint = draft.remoteStorage?.recoveryPoints?.begun;
  if (begunPoint === undefined || draft.deletedDefinitions.size >= DEFINITIONS_MAX) return;
  const definition = { ...size, configs: Object.fromEntries(sortedBy(configs ?? [], ([key]) => key)), begunPoint };
  draft.deletedDefinitions = draft.deletedDefinitions.set(id, { name, definition });
}

/** Replaces the remote logs of a deleted topic with a tombstone, if it has any. */
export function removeRemoteLogs(draft: RemoteLogDraft, topic: { readonly id: Uuid; readonly name: string }): void {
  if (!draft.remoteLogs.has(topic.id)) return;
  draft.remoteLogs = draft.remoteLogs.delete(topic.id);
  draft.changedRemoteLogs.delete(topic.id);
  draft.remoteTombstones = draft.remoteTombstones.set(topic.id, topic.name);
}
