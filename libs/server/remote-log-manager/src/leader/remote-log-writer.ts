import { emptyRemoteLog, maxOffset, REMOTE_LOG_VERSION_STEP, type ErrorName, type RemoteLogState } from '@milena/model';
import { noTracer, type Span } from '@milena/platform';
import { newObjectName, stateOfManifest, writeManifest, writeSegment, type RemoteSegment } from '@milena/remote-log';
import { partitionAttributes } from '@milena/replica-manager';
import type { UploadSource } from '@milena/log-store';
import { remoteFailure, type AttemptFailure } from './attempts';
import type { Committer } from './committer';
import type { GarbageCollector } from './garbage-collector';
import type { LeaderContext } from './leader-context';
import type { ManifestCache } from './manifest-cache';

interface Parts {
  readonly committer: Committer;
  readonly manifests: ManifestCache;
  readonly garbage: GarbageCollector;
  /** Whether a commit or another partition's upload waits for the upload in progress. */
  readonly isBlocking: () => boolean;
}

/** The commits of a leader that write objects. Each method must run in a turn of the committer. */
export class RemoteLogWriter {
  /** When the last upload was committed, in milliseconds since 1970. */
  lastUploadMs: number | undefined;

  constructor(
    private readonly context: LeaderContext,
    private readonly parts: Parts,
  ) {}

  /** Uploads and commits the next segment, if one is due. */
  async uploadNext(): Promise<AttemptFailure | undefined> {
    const { partition, traffic, storage } = this.context;
    const { tiering, topicPartition } = partition;
    const state = tiering.committed;
    // Only a state makes the deletion of the topic leave a tombstone, so it must precede the first object.
    if (state === undefined) {
      // A former owner of the store may have uploaded this partition.
      const version = storage().generation * REMOTE_LOG_VERSION_STEP + 1;
      return this.parts.committer.commit(emptyRemoteLog(version, partition.log.logStartOffset), undefined);
    }
    const source = await tiering.nextUpload();
    if (!source.ok) return { reason: sourceReason(source.error.code), message: source.error.message };
    if (source.value === undefined) return { reason: 'queued', message: 'The segment to upload has changed.' };
    // A commit that the controller had rejected before may have been accepted after all.
    if (tiering.committed !== state) return undefined;
    const failure = await this.#uploadTraced(state, source.value);
    traffic.add(topicPartition.topic, 'copyRequests', 1);
    if (failure === undefined) traffic.add(topicPartition.topic, 'copyBytes', source.value.sizeBytes);
    else if (!this.context.access.signal.aborted) traffic.add(topicPartition.topic, 'copyErrors', 1);
    return failure;
  }

  /** Commits a manifest without the segments below the committed start, which turns them into garbage. */
  async trimManifest(): Promise<AttemptFailure | undefined> {
    const state = this.context.partition.tiering.committed;
    if (state === undefined || !this.parts.manifests.isStale(state)) return undefined;
    return this.#commitManifest(state, { name: nameAfter(this.context, state), added: undefined });
  }

  async #uploadTraced(state: RemoteLogState, source: UploadSource): Promise<AttemptFailure | undefined> {
    const { platform, partition } = this.context;
    const tracer = platform.tracer.admits('upload segment') ? platform.tracer : noTracer;
    const attributes = {
      ...partitionAttributes(partition.topicPartition, source.startOffset),
      'milena.remote.end_offset': source.endOffset,
      'milena.remote.bytes': source.sizeBytes,
    };
    const span = tracer.startSpan('upload segment', { attributes });
    const failure = await this.#upload(state, source, span);
    span.end(failure?.reason);
    return failure;
  }

  async #upload(state: RemoteLogState, source: UploadSource, span: Span): Promise<AttemptFailure | undefined> {
    const { access, limits, throttle, platform, partition } = this.context;
    // If the manifest cannot be read, the upload cannot be committed.
    const previous = await this.parts.manifests.load(state);
    if (!previous.ok) return remoteFailure(previous.error);
    const name = nameAfter(this.context, state);
    const { isBlocking } = this.parts;
    const { backlog, pendingMark } = partition.tiering;
    const backlogBytes = pendingMark === undefined ? backlog.closedBytes : backlog.bytes;
    const pacer = throttle.pacer({ backlogBytes, isBlocking });
    const written = await writeSegment(access, {
      name,
      previous: previous.value?.segments.at(-1)?.name ?? '',
      source,
      chunkBytes: limits.remoteChunkBytes,
      pacer,
    });
    if (!written.ok) {
      this.parts.garbage.uploadFailed(name);
      if ('error' in written) return remoteFailure(written.error);
      return { reason: sourceReason(written.sourceError.code), message: written.sourceError.message };
    }
    span.addEvent('segment written and verified');
    const failure = await this.#commitManifest(state, { name, added: written.value, span });
    if (failure !== undefined) return failure;
    this.lastUploadMs = platform.clock.wallMs();
    const { startOffset, endOffset, sizeBytes } = source;
    platform.logger.info('uploaded log segment', { ...partition.topicPartition, startOffset, endOffset, sizeBytes });
    return undefined;
  }

  async #commitManifest(
    state: RemoteLogState,
    change: { readonly name: string; readonly added: RemoteSegment | undefined; readonly span?: Span },
  ): Promise<AttemptFailure | undefined> {
    const { limits, partition, ownership, store } = this.context;
    const { committer, manifests, garbage } = this.parts;
    const failed = (failure: AttemptFailure): AttemptFailure => (garbage.suspectGarbage(), failure);
    const { name, added, span } = change;
    // Other commits wait for this turn, so only an upload is worth repeating requests for.
    const access = added === undefined ? { ...this.context.access, store } : this.context.access;
    const previous = await manifests.load(state);
    if (!previous.ok) return failed(remoteFailure(previous.error));
    const expired = manifests.expired(state);
    // Only the start of a log that continues the remote log may be committed.
    const logStartOffset = partition.role === 'leader' ? partition.log.logStartOffset : state.startOffset;
    const startOffset = maxOffset(state.startOffset, logStartOffset);
    const hasGap = added !== undefined && added.baseOffset > maxOffset(state.endOffset, startOffset);
    if (startOffset >= (added ?? state).endOffset || hasGap || ownership.isDisowned)
      return failed({ reason: 'queued', message: 'The log or the owner of the store has changed during the attempt.' });
    const written = await writeManifest(access, {
      previous: previous.value,
      loadPage: manifests.loadPage,
      name,
      topicName: partition.topicPartition.topic,
      startOffset,
      added,
      segmentsPerPage: limits.remoteSegmentsPerPage,
    });
    if (!written.ok) return failed(remoteFailure(written.error));
    span?.addEvent('manifest written and verified');
    const { manifest, replacedKeys } = written.value;
    manifests.proposed(manifest);
    const next = stateOfManifest(manifest);
    const failure = await committer.commit(next, added?.baseOffset);
    if (failure !== undefined) return failed(failure);
    garbage.replaced(next, replacedKeys, expired);
    return undefined;
  }
}

/** Returns a new name for an object of the commit that follows `state`. */
export function nameAfter({ leaderEpoch, platform, storage }: LeaderContext, { version }: RemoteLogState): string {
  return newObjectName({ version: version + 1, leaderEpoch, ownerTag: storage().ownerTag }, platform.random);
}

/** A segment that retention has deleted meanwhile is no reason for alarm: the next attempt takes the next segment. */
function sourceReason(code: ErrorName): AttemptFailure['reason'] {
  return code === 'OPERATION_NOT_ATTEMPTED' ? 'queued' : 'local-corruption';
}
