import type { RemoteLogClient } from '@milena/controller-client';
import { storeGeneration, type MetadataImage, type RemoteStorageState } from '@milena/metadata';
import { failure, hasRemoteRecords, idsText, success, type Result } from '@milena/model';
import { forEachConcurrently, OBJECT_KEYS_MAX, type Platform } from '@milena/platform';
import {
  markerKey,
  parseMarkerKey,
  parseObjectKey,
  partitionPrefix,
  versionPrefix,
  type ParsedKey,
} from '@milena/remote-log';
import { BrokerProofs, type BrokerProofsOptions } from './broker-proofs';
import { compareHeartbeats, newHeartbeat, sequenceOf } from './compare-heartbeats';
import { heartbeatPrefix, type HeartbeatWatch } from './heartbeat-watch';
import { OWNED, unverified, type Verdict } from './verdict';
import { visitUnknownObjects } from './visit-unknown-objects';

/** Each generation has its own range of sequence numbers, so that a former owner cannot draw level with a later one. */
const HEARTBEATS_PER_GENERATION = 100_000_000;
const CONCURRENT_LISTINGS = 16;
const WAITING: Verdict = {
  ownership: 'waiting',
  message: 'The cluster has just started, and checks for two task intervals that no copy of it uses the object store.',
};
const NOT_APPLIED: Verdict = {
  ownership: 'waiting',
  message: "The cluster has taken the object store over, but this broker's metadata does not have that yet.",
};

/** A store that agrees with the metadata log. */
interface Compared {
  readonly state: RemoteStorageState;
  /** Why the store has only the previous heartbeat; undefined if it has the newest. */
  readonly writeError: string | undefined;
  /** Set if only the store has heartbeats: a version without them has written the cluster's snapshot, after a rollback. */
  readonly isForgotten?: true;
}

export interface StoreHistoryOptions extends BrokerProofsOptions {
  readonly platform: Pick<Platform, 'clock' | 'random' | 'logger'>;
  readonly controller: Pick<RemoteLogClient, 'updateStorage'>;
  readonly watch: HeartbeatWatch;
  /** The interval between two heartbeats. */
  readonly intervalMs: number;
}

/**
 * Verifies that a store with this cluster's storage id also has its history, and that all brokers see it (decision 91).
 * The cluster commits a random heartbeat at every interval, and then writes it to the store. A copy of the cluster has the
 * same storage id, but lacks every heartbeat that was committed after the copy was taken. Calls must not overlap.
 */
export class StoreHistory {
  readonly #proofs: BrokerProofs;
  /** The controller's last response, which may be newer than the image. */
  #committed: RemoteStorageState | undefined;
  /** What the image had when the request for `#committed` was sent. */
  #appliedBefore: RemoteStorageState | undefined;
  /** The newest heartbeat that this broker first found in the store while its cluster had none. */
  #forgottenHeartbeat: string | undefined;
  /** The sequence number of the heartbeat that was the newest when this broker began to check, or last found a fork. */
  #initialSequence: number | undefined;
  #wasShared = false;
  /** Where the search for old heartbeats continues. In a versioned bucket, each one before it has left a delete marker. */
  #lastDeletedKey: string | undefined;
  /** An object that shows that the store is ahead of the cluster, although the heartbeats agree. */
  #laterUpload: ParsedKey | undefined;

  constructor(private readonly options: StoreHistoryOptions) {
    this.#proofs = new BrokerProofs(options);
  }

  /** Why the brokers may not write, if the store lacks the proof of one of them. It makes no request. */
  get notShared(): Verdict | undefined {
    const { missing } = this.#proofs;
    if (missing.length === 0) return undefined;
    const message = `${this.options.store.url} has no object of ${idsText('broker', missing)}. Check that all brokers have the same remote.log.storage.url, can write to it, and have mounted a shared directory.`;
    return { ownership: 'not-shared', message };
  }

  /** Compares the store with the metadata log, and writes the next heartbeat if it is due. */
  async verify(): Promise<Verdict> {
    const { watch, intervalMs, image } = this.options;
    const compared = await this.#compare();
    if ('ownership' in compared) return compared;
    if (compared.isForgotten) return this.#reclaim(compared.state);
    const { state, writeError } = compared;
    this.#initialSequence ??= sequenceOf(state.heartbeat);
    // Only the image protects the former owner's objects, with the new generation and the pause of retention.
    if (state.generation > (image().remoteStorage?.generation ?? 0)) return NOT_APPLIED;
    // No copy that was taken before this broker started knows a heartbeat that was committed since.
    const isConfirmed =
      sequenceOf(writeError === undefined ? state.heartbeat : state.previousHeartbeat) > this.#initialSequence;
    // A confirmed broker goes on without the newest heartbeat, so that it can still delete from a store that is full.
    if (writeError !== undefined && !isConfirmed) return unverified(writeError);
    const hasNewBroker = this.notShared !== undefined;
    const exchanged = hasNewBroker ? await this.#proofs.exchange(state.storageId) : undefined;
    if (exchanged?.ok === false) return unverified(exchanged.error.message);
    const { notShared } = this;
    this.#wasShared ||= notShared === undefined;
    if (isConfirmed) {
      // A new broker waits for the next heartbeat. A cluster with a misconfigured broker must still show that it runs.
      const isDue = watch.silenceMs >= intervalMs || (hasNewBroker && notShared === undefined);
      const failed = isDue && this.#wasShared && writeError === undefined ? await this.#advance(state) : undefined;
      if (failed === undefined && notShared === undefined)
        await this.#deleteOld(this.#proofs.takeFormer(state.storageId));
      return failed ?? this.notShared ?? OWNED;
    }
    if (notShared !== undefined) return notShared;
    const isAlone = state.heartbeat === '' || watch.isSilent;
    const failed = await this.#checkUploads(state, { lists: isAlone });
    if (failed !== undefined || !isAlone) return failed ?? WAITING;
    return (await this.#advance(state)) ?? (this.#state?.heartbeat === state.heartbeat ? WAITING : OWNED);
  }

  /** Commits a heartbeat above all those in the store, in a generation above theirs. The next `verify` writes it. */
  async takeOver(generationMin: number): Promise<Result<unknown>> {
    const state = await this.#update({});
    return state.ok ? this.#takeOverFrom(state.value, generationMin) : state;
  }

  /** Changes nothing if another broker has replaced the heartbeat of `state` meanwhile. */
  async #takeOverFrom(state: RemoteStorageState, generationMin: number): Promise<Result<unknown>> {
    const { watch, platform, intervalMs } = this.options;
    const stored = await watch.list(state.storageId, '');
    if (!stored.ok) return failure('KAFKA_STORAGE_ERROR', stored.error.message);
    const highest = [state.heartbeat, ...stored.value].reduce((max, name) => Math.max(max, sequenceOf(name)), 0);
    const generation = Math.max(generationMin, Math.floor(highest / HEARTBEATS_PER_GENERATION) + 1);
    const heartbeat = newHeartbeat(generation * HEARTBEATS_PER_GENERATION, platform.random, intervalMs);
    return this.#update({ heartbeat, replacedHeartbeat: state.heartbeat, generation });
  }

  /**
   * Takes the store over if no other cluster writes heartbeats, and the metadata log knows all uploads. The numbers of the
   * recovery points and a pause of retention are lost with the heartbeat, so only a new generation is safe.
   */
  async #reclaim(state: RemoteStorageState): Promise<Verdict> {
    const { watch, image, platform, store } = this.options;
    const exchanged = this.notShared && (await this.#proofs.exchange(state.storageId));
    if (exchanged?.ok === false) return unverified(exchanged.error.message);
    const failed = this.notShared ?? (await this.#checkUploads(state, { lists: watch.isSilent, ofAnyOwner: true }));
    if (failed !== undefined || !watch.isSilent) return failed ?? WAITING;
    const unknown = await visitUnknownObjects(this.options, () => true);
    if (!unknown.ok) return unverified(unknown.error.message);
    if (unknown.value !== undefined) return this.#lacksUpload(unknown.value);
    const taken = await this.#takeOverFrom(state, storeGeneration(image()) + 1);
    if (!taken.ok) return unverified(taken.error.message);
    const message = 'a rollback has lost the heartbeat of the object store; took the store over, and paused retention';
    platform.logger.warn(message, { url: store.url });
    return WAITING;
  }

  async #update(change: Parameters<RemoteLogClient['updateStorage']>[0]): Promise<Result<RemoteStorageState>> {
    const applied = this.options.image().remoteStorage;
    const committed = await this.options.controller.updateStorage(change);
    if (committed.ok) [this.#committed, this.#appliedBefore] = [committed.value, applied];
    return committed;
  }

  get #state(): RemoteStorageState | undefined {
    const applied = this.options.image().remoteStorage;
    // Each node writes its own snapshots, so the controller may have lost a heartbeat that this broker still has.
    if (this.#committed?.heartbeat === '' && applied === this.#appliedBefore) return this.#committed;
    return applied === undefined || applied.heartbeat < (this.#committed?.heartbeat ?? '') ? this.#committed : applied;
  }

  /** Returns the committed state if the store has no other history, after writing its heartbeat if that is missing. */
  async #compare(): Promise<Compared | Verdict> {
    const { watch, store, signal, image } = this.options;
    // A step repeats if another broker has committed a heartbeat meanwhile, or if this one has written it.
    for (let step = 0; step < 4; step += 1) {
      const state = this.#state;
      const oldest = sequenceOf(state?.previousHeartbeat || (state?.heartbeat ?? ''));
      const stored = state && (await watch.list(state.storageId, versionPrefix(oldest)));
      if (stored?.ok === false) return unverified(stored.error.message);
      const found = state && stored && compareHeartbeats(state, stored.value);
      if (state !== undefined && found === 'current') return { state, writeError: undefined };
      // A cluster without remote records loses nothing in another store, such as the one that a typo had hidden.
      if (
        state !== undefined &&
        (found === 'unwritten' || (found === 'store-behind' && !hasAnyRemoteRecords(image())))
      ) {
        const written = await store.put(heartbeatPrefix(state.storageId) + state.heartbeat, new Uint8Array(), {
          signal,
        });
        if (written.ok) continue;
        return found === 'unwritten' ? { state, writeError: written.error.message } : unverified(written.error.message);
      }
      const committed = await this.#update({});
      if (!committed.ok)
        return unverified(`Failed to get the heartbeat from the controller: ${committed.error.message}`);
      if (state === undefined || committed.value.heartbeat !== state.heartbeat) continue;
      this.#initialSequence = sequenceOf(state.heartbeat);
      const newest = stored?.value.at(-1);
      // A copy from before the first heartbeat lacks it too, but has a tag.
      if (state.ownerTag === '' && newest === (this.#forgottenHeartbeat ??= newest))
        return { state, writeError: undefined, isForgotten: true };
      return found === 'forked'
        ? diverged(`Another copy of this cluster has used ${store.url}, and has written the heartbeat ${newest}.`)
        : diverged(
            `${store.url} lacks this cluster's heartbeat ${state.previousHeartbeat}, so it is an old or incomplete copy of its store.`,
          );
    }
    return unverified('The heartbeat has changed during the check.');
  }

  /** Commits and writes the next heartbeat, and deletes the old ones. Returns a verdict if the broker may not write. */
  async #advance({ heartbeat: replacedHeartbeat }: RemoteStorageState): Promise<Verdict | undefined> {
    const { platform, store, signal, intervalMs } = this.options;
    const heartbeat = newHeartbeat(sequenceOf(replacedHeartbeat) + 1, platform.random, intervalMs);
    const committed = await this.#update({ heartbeat, replacedHeartbeat });
    // An outage of the controller stops all commits anyway, and says nothing about the store.
    if (!committed.ok) return undefined;
    // Two copies may have advanced at the same moment. Each lists after its write, so at least one sees the other.
    const compared = await this.#compare();
    if ('ownership' in compared) return compared;
    if (compared.isForgotten) return WAITING;
    const { state, writeError } = compared;
    if (writeError !== undefined)
      return sequenceOf(replacedHeartbeat) > (this.#initialSequence ?? Infinity) ? undefined : unverified(writeError);
    if (state.heartbeat !== heartbeat) return undefined;
    const prefix = heartbeatPrefix(state.storageId);
    const page = await store.list(prefix, this.#lastDeletedKey, signal);
    const keys = page.ok ? page.value.objects.map(({ key }) => key) : [];
    const old = keys.filter((key) => key < prefix + versionPrefix(sequenceOf(replacedHeartbeat)));
    if (await this.#deleteOld(old)) this.#lastDeletedKey = old.at(-1);
    return undefined;
  }

  /**
   * Deletes old heartbeats or proofs, and returns whether it has deleted any. They are empty, so a failure can wait for
   * the next heartbeat or start.
   */
  async #deleteOld(keys: readonly string[]): Promise<boolean> {
    const { store, signal, platform } = this.options;
    if (keys.length === 0) return false;
    const deleted = await store.delete(keys.slice(0, OBJECT_KEYS_MAX), signal);
    if (!deleted.ok)
      platform.logger.debug('failed to delete old heartbeats or proofs', { error: deleted.error.message });
    return deleted.ok;
  }

  /** Looks for uploads that a copy of the cluster has made between the last heartbeat and its end. */
  async #checkUploads(
    { ownerTag }: RemoteStorageState,
    { lists, ofAnyOwner = false }: { readonly lists: boolean; readonly ofAnyOwner?: boolean },
  ): Promise<Verdict | undefined> {
    const { store, signal, image } = this.options;
    // An object of the next version may be an ordinary failed attempt. One after it was written on top of an unknown commit.
    const isLater = (key: ParsedKey | undefined, versionIfDeleted = Infinity): key is ParsedKey =>
      key !== undefined &&
      (ofAnyOwner || key.ownerTag === ownerTag) &&
      key.version > (image().remoteLog(key.topicId, key.partition)?.version ?? versionIfDeleted) + 1;
    // The deletion of its topic does not explain an upload, and the owner of the store would delete that too.
    if (!isLater(this.#laterUpload, -Infinity)) this.#laterUpload = undefined;
    const partitions = lists && this.#laterUpload === undefined ? [...image().remoteLogs()] : [];
    const uncommitted: string[] = [];
    const listed = await forEachConcurrently(partitions, CONCURRENT_LISTINGS, async (log) => {
      const prefix = partitionPrefix(log);
      const page = await store.list(prefix, prefix + versionPrefix(log.state.version + 1), signal);
      if (!page.ok) return failure('KAFKA_STORAGE_ERROR', page.error.message);
      const keys = page.value.objects.map(({ key }) => key);
      uncommitted.push(...keys);
      this.#laterUpload = keys.map((key) => parseObjectKey(key)).findLast((key) => isLater(key)) ?? this.#laterUpload;
      return success(undefined);
    });
    const later = this.#laterUpload;
    if (!isLater(later, -Infinity))
      return listed.ok ? this.#markUnexplained(uncommitted, ownerTag) : unverified(listed.error.message);
    return this.#lacksUpload(later);
  }

  #lacksUpload(upload: ParsedKey): Verdict {
    const { url } = this.options.store;
    return diverged(`${url}/${partitionPrefix(upload)} has uploads that this cluster's metadata log lacks.`);
  }

  /** Marks the complete segments among `keys`. If this cluster is a copy, its original may have committed them. */
  async #markUnexplained(keys: readonly string[], ownerTag: string): Promise<Verdict | undefined> {
    const { store, signal } = this.options;
    const marked = new Set(keys.map((key) => parseMarkerKey(key)?.name));
    for (const index of keys.map((key) => parseObjectKey(key))) {
      if (index?.kind !== 'index' || marked.has(index.name)) continue;
      const key = markerKey(index, { name: index.name, ownerTag, sinceMs: 0 });
      const written = await store.put(key, new Uint8Array(), { signal });
      if (!written.ok) return unverified(written.error.message);
    }
    return undefined;
  }
}

function diverged(problem: string): Verdict {
  const advice =
    'This cluster only reads it. To continue with this cluster and this store, see `milena cluster take-over-store`.';
  return { ownership: 'diverged', message: `${problem} ${advice}` };
}

/** Whether any partition of the cluster has records in the store. */
export function hasAnyRemoteRecords(image: MetadataImage): boolean {
  for (const { state } of image.remoteLogs()) if (hasRemoteRecords(state)) return true;
  return false;
}
