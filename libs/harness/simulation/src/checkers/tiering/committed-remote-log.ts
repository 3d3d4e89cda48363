import type { RemoteLogState, TopicPartition } from '@milena/model';
import { parseObjectName, partitionPrefix, versionPrefix, type RemotePartition } from '@milena/remote-log';
import type { World } from '../../world';
import { TIERING, type PartitionHistory } from './partition-history';
import { BrokenRemoteLog, type StoredLog, type StoredObjects, type StoredSegment } from './stored-objects';
import { chainFrom } from '../batch-chain';
import type { LocalRange } from './tiered-replicas';
import type { WrittenBatch } from './written-batch';

const EMPTY_LOG: StoredLog = { segments: [], listings: new Map() };
const EARLIER_MANIFESTS = 2;

/** A partition of a topic that was created as tiered, and exists. */
export interface TieredPartition extends RemotePartition, TopicPartition {
  readonly remote: CommittedRemoteLog;
}

/** Options of `CommittedRemoteLog`. */
export interface CommittedRemoteLogOptions {
  readonly world: World;
  readonly partition: RemotePartition;
  readonly history: PartitionHistory;
  readonly objects: StoredObjects;
}

/** Checks each commit of one partition's remote log against the history (TS1, TS4) and against the store (TS2). */
export class CommittedRemoteLog {
  readonly history: PartitionHistory;
  #state: RemoteLogState | undefined;
  #stored = EMPTY_LOG;

  constructor(private readonly options: CommittedRemoteLogOptions) {
    this.history = options.history;
  }

  /** The segments of the committed manifest. Some may lie below the committed start offset. */
  get segments(): readonly StoredSegment[] {
    return this.#stored.segments;
  }

  /** The objects that the committed state refers to, by key. */
  *referenced(): Generator<[string, Buffer]> {
    yield* this.#stored.listings;
    for (const { objects } of this.segments) yield* objects;
  }

  /** Checks TS2. */
  checkObjects(): void {
    for (const [key, bytes] of this.referenced()) {
      const found = this.options.objects.content(key);
      if (found === bytes || found?.equals(bytes) === true) continue;
      return this.history.report(TIERING.objects, `the object ${key} was ${found ? 'overwritten' : 'deleted'}`);
    }
  }

  /** Allows the deletion of the uploaded batches that are in none of `onDisks`, because tiering is turned off. */
  release(onDisks: readonly LocalRange[]): void {
    for (const batch of chainFrom(this.history.remoteLast, this.history.remoteStart)) {
      const { baseOffset, nextOffset } = batch.header;
      batch.isReleased ||= !onDisks.some(({ localStart, end }) => localStart <= baseOffset && nextOffset <= end);
    }
  }

  /** Returns the manifests among `keys` that may stay beside the committed one: the two newest of earlier versions. */
  earlierManifests(keys: readonly string[]): readonly string[] {
    const version = parseObjectName(this.#state?.manifest ?? '')?.version ?? 0;
    const prefix = partitionPrefix(this.options.partition);
    const isEarlier = (key: string): boolean => key.startsWith(prefix) && key < prefix + versionPrefix(version);
    return keys.filter((key) => key.endsWith('.manifest') && isEarlier(key)).slice(-EARLIER_MANIFESTS);
  }

  /** Checks the state that the controller has committed in `leaderEpoch`. */
  committed(state: RemoteLogState, { leaderEpoch, isTiered }: { leaderEpoch: number; isTiered: boolean }): void {
    const { history } = this;
    const { version, startOffset, endOffset } = state;
    const before = this.#state;
    this.#state = state;
    const isDiscarded = !isTiered && startOffset === endOffset;
    if (version <= (before?.version ?? 0) || startOffset < history.remoteStart) {
      return history.report(TIERING.remoteLog, `version ${version} goes back, and starts at ${startOffset}`);
    }
    if (endOffset < history.remoteEnd && !isDiscarded) {
      return history.report(TIERING.remoteLog, `version ${version} lowers the end to ${endOffset}`);
    }
    history.checkLogStart(history.required, startOffset, 'the committed start offset');
    if (startOffset > history.remoteStart && !isDiscarded) this.options.world.mark('the start of a remote log rose');
    history.remoteStart = startOffset;
    if (startOffset === endOffset) this.#emptied(isDiscarded);
    else if (state.manifest !== before?.manifest) this.#checkManifest(state, leaderEpoch);
    else if (startOffset > before.startOffset) this.options.world.mark('a start was committed without a manifest');
    history.remoteEnd = endOffset;
    const last = history.remoteLast?.header;
    if (last !== undefined && (last.nextOffset !== endOffset || last.partitionLeaderEpoch !== state.lastEpoch)) {
      const text = `version ${version} ends at ${endOffset} in epoch ${state.lastEpoch}, but its last batch does not`;
      history.report(TIERING.remoteLog, text);
    }
  }

  #emptied(isDiscarded: boolean): void {
    if (this.segments.length > 0) {
      this.options.world.mark(isDiscarded ? 'a remote log was discarded' : 'retention emptied a remote log');
    }
    this.#stored = EMPTY_LOG;
    this.history.remoteEmptied();
  }

  #checkManifest(state: RemoteLogState, leaderEpoch: number): void {
    const { history } = this;
    const { objects, partition, world } = this.options;
    const kept = this.segments.filter(({ endOffset }) => endOffset > state.startOffset);
    try {
      this.#stored = objects.readLog(partition, state);
    } catch (error) {
      if (!(error instanceof BrokenRemoteLog)) throw error;
      return history.report(TIERING.objects, `version ${state.version} was committed. ${error.message}`);
    }
    const segments = this.segments.filter(({ endOffset }) => endOffset > state.startOffset);
    const isContiguous = segments.every(({ baseOffset }, at) =>
      at === 0 ? baseOffset <= state.startOffset : baseOffset === segments[at - 1]?.endOffset,
    );
    if (!isContiguous || kept.some(({ name }, at) => segments[at]?.name !== name)) {
      return history.report(
        TIERING.remoteLog,
        `version ${state.version} has a gap or an overlap, or replaces a segment`,
      );
    }
    if (this.#stored.listings.size > 1) world.mark('a manifest had full pages');
    for (const segment of segments.slice(kept.length)) {
      const batches = batchesOfSegment(history, segment);
      if (batches === undefined) {
        return history.report(TIERING.remoteLog, `the segment ${segment.name} differs from what was appended`);
      }
      if (segment.chunkCount > 1) world.mark('a remote segment had several chunks');
      history.uploaded(batches, leaderEpoch);
    }
  }
}

/** Returns the batches of a segment; undefined unless they are, byte for byte, a part of a chain with the segment's range. */
export function batchesOfSegment(history: PartitionHistory, segment: StoredSegment): WrittenBatch[] | undefined {
  const { records, baseOffset, endOffset, lastEpoch, sizeBytes } = segment;
  const batches = chainFrom(history.find(endOffset, lastEpoch), baseOffset);
  const isEqual = Buffer.concat(batches.map(({ bytes }) => bytes)).equals(records);
  // A segment that begins at the log start offset may begin inside its first batch.
  const isCovered = (batches[0]?.header.baseOffset ?? Infinity) <= baseOffset;
  return isEqual && isCovered && records.length === sizeBytes ? batches : undefined;
}
