import type { RemoteLogClient } from '@milena/controller-client';
import type { MetadataDelta } from '@milena/metadata';
import { failure, randomUuid, success, type Result } from '@milena/model';
import { BackgroundTask, clipAttribute, SerialQueue, Waiters, type Platform, type StoreResult } from '@milena/platform';
import { BACKUP_PREFIX, TOPICS_PREFIX } from '@milena/remote-log';
import { FailureStreak } from '../failure-streak';
import type { LastError } from '../remote-log-status';
import type { BrokerProofsOptions } from './broker-proofs';
import { HeartbeatWatch } from './heartbeat-watch';
import { OWNER_BYTES_MAX, OWNER_KEY, ownerText, parseOwner, type Owner } from './owner-object';
import { hasAnyRemoteRecords, StoreHistory } from './store-history';
import { OWNED, unverified, type Ownership, type Verdict } from './verdict';

const TAKE_OVER_ADVICE = 'Run milena restore --take-over to take it over.';
/** A broker that has just started needs a moment to write its proof. Until then, a missing one is not reported. */
const PROOF_WAIT_MS = 10_000;
/** In these states the uploaded records may be gone or belong to another cluster. */
const DISOWNED: readonly Ownership[] = ['foreign-owner', 'awaiting-restore', 'owner-missing', 'diverged', 'read-only'];

export interface StoreOwnershipOptions extends BrokerProofsOptions {
  readonly platform: Pick<Platform, 'clock' | 'timers' | 'meter' | 'random' | 'logger'>;
  readonly clusterId: string;
  /** Whether `remote.log.restore.url` is the URL of `store`, so that a foreign owner is expected. */
  readonly isRestoreSource: boolean;
  /** `remote.log.storage.read.only`. */
  readonly isReadOnly: boolean;
  /** The interval between two checks, and between two heartbeats. */
  readonly intervalMs: number;
  readonly controller: Pick<RemoteLogClient, 'claimStorageId' | 'updateStorage'>;
  /** Called when `state` has changed. */
  readonly onChanged: () => void;
}

/**
 * Decides whether this broker may write to the object store and delete from it: only while the owner object has the
 * storage id of its cluster (decision 86), and `StoreHistory` agrees. The first broker creates that object.
 */
export class StoreOwnership {
  #state: Ownership = 'unverified';
  /** The state after the last check that did not fail. */
  #settled: Ownership | undefined;
  #notSharedSinceMs: number | undefined;
  readonly #failures: FailureStreak;
  readonly #watch: HeartbeatWatch;
  readonly #history: StoreHistory;
  /** Checks and take-overs run one after another. */
  readonly #ownerAccesses = new SerialQueue();
  readonly #changed = new Waiters();
  #nextCheck: Promise<boolean> | undefined;
  readonly #task: BackgroundTask;

  constructor(private readonly options: StoreOwnershipOptions) {
    this.#failures = new FailureStreak(options.platform);
    this.#watch = new HeartbeatWatch(options);
    this.#history = new StoreHistory({ ...options, watch: this.#watch });
    this.#task = new BackgroundTask(options.platform, {
      name: 'object-store-check',
      run: async () => {
        if (!(await this.check()) && this.#state !== 'waiting') this.#task.fail(this.#state);
      },
    });
    options.signal.addEventListener('abort', () => {
      this.#task.close();
      this.#changed.wake();
    });
  }

  get state(): Ownership {
    return this.#state;
  }

  /** Whether the last check found this cluster to be the owner. It is at most one interval and one check old. */
  get mayWrite(): boolean {
    return this.#state === 'owned' && !this.options.signal.aborted;
  }

  /** Whether the last check that reached the store found this cluster to be the owner. An outage does not change it. */
  get wasOwned(): boolean {
    return this.#settled === 'owned';
  }

  /** Whether the last check that reached the store found another owner, another history or none. */
  get isDisowned(): boolean {
    return this.#settled !== undefined && DISOWNED.includes(this.#settled);
  }

  /** Why the broker may not write; undefined if it may, or before the first check has ended. */
  get lastError(): LastError | undefined {
    return this.#failures.lastError;
  }

  /** Checks the store with requests that begin after this call, and resolves to `mayWrite`. Checks then repeat. */
  check(): Promise<boolean> {
    this.#nextCheck ??= this.#ownerAccesses.run(async () => {
      this.#nextCheck = undefined;
      this.#record(await this.#verify());
      return this.mayWrite;
    });
    return this.#nextCheck;
  }

  /** Like `check`, but first lets the state `waiting` end, which takes at most a few intervals. */
  async checkAfterWait(): Promise<boolean> {
    const { platform, intervalMs, signal } = this.options;
    await this.check();
    let isWoken = true;
    while (isWoken && this.#state === 'waiting' && !signal.aborted)
      isWoken = await this.#changed.wait(platform.timers, PROOF_WAIT_MS + 3 * intervalMs);
    return this.mayWrite;
  }

  /** Stops writing at once if a broker has joined, and checks again if the metadata may have removed an obstacle. */
  apply(delta: MetadataDelta): void {
    const notShared = this.wasOwned && delta.changedBrokers.size > 0 ? this.#history.notShared : undefined;
    if (notShared !== undefined) this.#record(notShared);
    const isChanged = (['features', 'restore', 'remoteStorage'] as const).some((part) => delta.hasChanged(part));
    if ((isChanged || delta.changedBrokers.size > 0) && !this.mayWrite) void this.check();
  }

  /** Fails with POLICY_VIOLATION if the cluster in the owner object, or a copy of it, still writes heartbeats. */
  async checkOwnerStopped(): Promise<Result<void>> {
    const { store, signal, isReadOnly, image } = this.options;
    if (isReadOnly) return failure('POLICY_VIOLATION', this.#readOnly().message);
    const stored = await store.get(OWNER_KEY, OWNER_BYTES_MAX, signal);
    if (!stored.ok && stored.error.kind !== 'not-found') return failure('KAFKA_STORAGE_ERROR', stored.error.message);
    const storageId = stored.ok ? parseOwner(stored.value)?.storageId : undefined;
    if (storageId === undefined || (storageId === image().remoteStorage?.storageId && !this.isDisowned))
      return success(undefined);
    const running = await this.#watch.isClusterRunning(storageId);
    if (!running.ok) return failure('KAFKA_STORAGE_ERROR', running.error.message);
    const message = `Another cluster is running, and still uses ${store.url}. It would go on acknowledging records that are never uploaded. Stop it first.`;
    return running.value ? failure('POLICY_VIOLATION', message) : success(undefined);
  }

  /** Makes this cluster the owner, whichever cluster was. The brokers of a former owner stop at their next check. */
  takeOverOwner(): Promise<Result<void>> {
    return this.#takeOver(async () => {
      const { store, signal } = this.options;
      const self = await this.#self();
      if (!self.ok) return self;
      const written = await store.put(OWNER_KEY, Buffer.from(ownerText(self.value)), { signal });
      return written.ok ? success(undefined) : failure('KAFKA_STORAGE_ERROR', written.error.message);
    });
  }

  /** Makes this cluster's history that of the store, in a new `generation`. Other copies stop at their next check. */
  takeOverHistory(generation: number): Promise<Result<void>> {
    return this.#takeOver(() => this.#history.takeOver(generation));
  }

  #takeOver(change: () => Promise<Result<unknown>>): Promise<Result<void>> {
    return this.#ownerAccesses.run(async () => {
      const changed = await change();
      if (!changed.ok) return changed;
      const verdict = await this.#verify();
      this.#record(verdict);
      return this.#state === 'unverified' || this.isDisowned
        ? failure('KAFKA_STORAGE_ERROR', verdict.message)
        : success(undefined);
    });
  }

  #readOnly(): Verdict {
    return { ownership: 'read-only', message: `Broker ${this.options.nodeId} has remote.log.storage.read.only=true.` };
  }

  async #self(): Promise<Result<Owner>> {
    const { image, controller, platform, clusterId } = this.options;
    const known = image().remoteStorage?.storageId;
    if (known !== undefined) return success({ storageId: known, clusterId });
    const claimed = await controller.claimStorageId(randomUuid((count) => platform.random.bytes(count)));
    return claimed.ok ? success({ storageId: claimed.value, clusterId }) : claimed;
  }

  async #verify(): Promise<Verdict> {
    const { store, signal, image, isReadOnly } = this.options;
    if (isReadOnly) return this.#readOnly();
    const self = await this.#self();
    if (!self.ok) return unverified(`Failed to get the storage id from the controller: ${self.error.message}`);
    // The image is taken before the read: records that it shows were uploaded when the owner object already existed.
    const before = image();
    let stored = await store.get(OWNER_KEY, OWNER_BYTES_MAX, signal);
    if (!stored.ok && stored.error.kind === 'not-found') {
      if (hasAnyRemoteRecords(before)) return this.#missing(self.value);
      const claimed = await this.#claimIfUnused(self.value);
      if (!claimed.ok && claimed.error.kind !== 'exists') return unverified(claimed.error.message);
      stored = await store.get(OWNER_KEY, OWNER_BYTES_MAX, signal);
      if (!stored.ok && stored.error.kind === 'not-found') return this.#missing(self.value);
    }
    if (!stored.ok) return unverified(stored.error.message);
    const owner = parseOwner(stored.value);
    const verdict = this.#compare(self.value, owner);
    if (verdict === OWNED) return this.#history.verify();
    if (verdict.ownership !== 'awaiting-restore' || owner === undefined) return verdict;
    // The take-over then knows at once for how long the source has been silent.
    const listed = await this.#watch.listNewest(owner.storageId);
    return listed.ok ? verdict : unverified(listed.error.message);
  }

  /** Creates the owner object, unless the prefix has objects: they may be those of a cluster whose owner object is lost. */
  async #claimIfUnused(self: Owner): Promise<StoreResult<unknown>> {
    const { store, signal } = this.options;
    for (const prefix of [BACKUP_PREFIX, TOPICS_PREFIX]) {
      const page = await store.list(prefix, undefined, signal);
      if (!page.ok || page.value.objects.length > 0) return page;
    }
    // Brokers of one cluster write the same content. If a store ignores `ifAbsent`, the last cluster to write wins.
    const content = Buffer.from(ownerText(self));
    const claimed = await store.put(OWNER_KEY, content, { signal, ifAbsent: true });
    if (claimed.ok || claimed.error.kind !== 'rejected') return claimed;
    // Some stores reject the condition, for example with HTTP 501.
    const stored = await store.get(OWNER_KEY, OWNER_BYTES_MAX, signal);
    return !stored.ok && stored.error.kind === 'not-found' ? store.put(OWNER_KEY, content, { signal }) : stored;
  }

  #missing(self: Owner): Verdict {
    const { store, isRestoreSource, image } = this.options;
    const missing = `${store.url} has no ${OWNER_KEY}, but it or this cluster has used tiered storage.`;
    if (isRestoreSource && image().restore?.isComplete !== true)
      return { ownership: 'awaiting-restore', message: `${missing} ${TAKE_OVER_ADVICE}` };
    const advice = `Check remote.log.storage.url. If the prefix is this cluster's, and only that object was lost, create it with the content ${ownerText(self)}.`;
    return { ownership: 'owner-missing', message: `${missing} ${advice}` };
  }

  #compare(self: Owner, owner: Owner | undefined): Verdict {
    const { store, isRestoreSource } = this.options;
    if (owner === undefined)
      return unverified(
        `${store.url}/${OWNER_KEY} is not valid. For this cluster, its content must be ${ownerText(self)}.`,
      );
    if (owner.storageId === self.storageId) return OWNED;
    const ids = `cluster id ${clipAttribute(owner.clusterId)}, storage id ${clipAttribute(owner.storageId)}`;
    const foreign = `${store.url} belongs to another cluster (${ids}); this cluster has storage id ${self.storageId}.`;
    if (isRestoreSource) return { ownership: 'awaiting-restore', message: `${foreign} ${TAKE_OVER_ADVICE}` };
    const advice =
      'Give each cluster its own remote.log.storage.url, or set remote.log.restore.url to restore from it.';
    return { ownership: 'foreign-owner', message: `${foreign} ${advice}` };
  }

  #record(verdict: Verdict): void {
    const { platform, signal, onChanged } = this.options;
    if (signal.aborted) return;
    const nowMs = platform.clock.monotonicMs();
    if (verdict.ownership !== 'unverified')
      this.#notSharedSinceMs = verdict.ownership === 'not-shared' ? (this.#notSharedSinceMs ?? nowMs) : undefined;
    const isEarly = verdict.ownership === 'not-shared' && nowMs - (this.#notSharedSinceMs ?? nowMs) < PROOF_WAIT_MS;
    const ownership = isEarly ? 'waiting' : verdict.ownership;
    const isChanged = ownership !== this.#state || (ownership !== 'owned' && this.lastError === undefined);
    this.#state = ownership;
    if (ownership !== 'unverified') this.#settled = ownership;
    else if (!this.wasOwned) this.#watch.reset();
    if (ownership === 'owned') this.#failures.succeeded();
    else this.#failures.failed(verdict.message);
    this.#task.stop();
    this.#task.trigger(this.#delayMs());
    if (!isChanged) return;
    this.#log(verdict.message);
    this.#changed.wake();
    onChanged();
  }

  /** The time until the next check. */
  #delayMs(): number {
    const { intervalMs } = this.options;
    if (this.#state === 'waiting') return this.#failures.backoffMs(intervalMs / 4);
    if (this.#state !== 'owned') return this.#failures.backoffMs(intervalMs);
    // The next heartbeat is due one interval after the last, also if other callers have checked since.
    const restMs = Math.ceil(intervalMs - this.#watch.silenceMs);
    return restMs > 0 ? restMs : intervalMs;
  }

  #log(reason: string): void {
    const { logger } = this.options.platform;
    const { url } = this.options.store;
    const facts = { url, state: this.#state, reason };
    if (this.#state === 'owned') logger.info('verified the owner of the object store', { url });
    else if (this.#state === 'waiting')
      logger.info('uploads and deletions wait for the check of the object store', facts);
    else logger.warn('failed to verify the owner of the object store; uploads and deletions are suspended', facts);
  }
}
