import type { RemoteLogClient } from '@milena/controller-client';
import type { MetadataImage } from '@milena/metadata';
import { failure, hasRemoteRecords, randomUuid, success, type Result } from '@milena/model';
import {
  clipAttribute,
  SerialQueue,
  type ObjectStore,
  type Platform,
  type StoreResult,
  type Timer,
} from '@milena/platform';
import { BACKUP_PREFIX, TOPICS_PREFIX } from '@milena/remote-log';
import { FailureStreak } from '../failure-streak';
import type { LastError, StoreState } from '../remote-log-status';
import { OWNER_BYTES_MAX, OWNER_KEY, ownerText, parseOwner, type Owner } from './owner-object';

const TAKE_OVER_ADVICE = 'Run milena restore --take-over to take it over.';

/** What the last check of the owner object found. `unverified` also means that the last check failed. */
export type Ownership =
  'owned' | Extract<StoreState, 'unverified' | 'foreign-owner' | 'awaiting-restore' | 'owner-missing'>;

interface Verdict {
  readonly ownership: Ownership;
  /** Why the broker may not write; empty if it may. */
  readonly message: string;
}

export interface StoreOwnershipOptions {
  readonly platform: Pick<Platform, 'clock' | 'timers' | 'random' | 'logger'>;
  readonly store: ObjectStore;
  readonly clusterId: string;
  /** Whether `remote.log.restore.url` is the URL of `store`, so that a foreign owner is expected. */
  readonly isRestoreSource: boolean;
  readonly checkIntervalMs: number;
  readonly image: () => MetadataImage;
  readonly controller: Pick<RemoteLogClient, 'claimStorageId'>;
  readonly signal: AbortSignal;
  /** Called when `state` has changed. */
  readonly onChanged: () => void;
}

/**
 * Decides whether this broker may write to the object store and delete from it: only while the owner object has the
 * storage id of its cluster (decision 86). The first broker creates that object.
 */
export class StoreOwnership {
  #state: Ownership = 'unverified';
  #isDisowned = false;
  readonly #failures: FailureStreak;
  /** Checks and take-overs run one after another. */
  readonly #ownerAccesses = new SerialQueue();
  #nextCheck: Promise<boolean> | undefined;
  #timer: Timer | undefined;

  constructor(private readonly options: StoreOwnershipOptions) {
    this.#failures = new FailureStreak(options.platform);
    options.signal.addEventListener('abort', () => this.#timer?.cancel());
  }

  get state(): Ownership {
    return this.#state;
  }

  /** Whether the last check found this cluster to be the owner. It is at most one interval and one request old. */
  get mayWrite(): boolean {
    return this.#state === 'owned' && !this.options.signal.aborted;
  }

  /**
   * Whether the last check that reached the store found another owner or none. The uploaded records may then be gone,
   * so that the local segments are their only copies.
   */
  get isDisowned(): boolean {
    return this.#isDisowned;
  }

  /** Why the broker may not write; undefined if it may, or before the first check has ended. */
  get lastError(): LastError | undefined {
    return this.#failures.lastError;
  }

  /** Reads the owner object with a request that begins after this call, and resolves to `mayWrite`. Checks then repeat. */
  check(): Promise<boolean> {
    this.#nextCheck ??= this.#ownerAccesses.run(async () => {
      this.#nextCheck = undefined;
      this.#record(await this.#verify());
      return this.mayWrite;
    });
    return this.#nextCheck;
  }

  /** Makes this cluster the owner, whichever cluster was. The brokers of a former owner stop at their next check. */
  takeOver(): Promise<Result<void>> {
    return this.#ownerAccesses.run(async () => {
      const { store, signal } = this.options;
      const self = await this.#self();
      if (!self.ok) return self;
      const written = await store.put(OWNER_KEY, Buffer.from(ownerText(self.value)), { signal });
      if (!written.ok) return failure('KAFKA_STORAGE_ERROR', written.error.message);
      const verdict = await this.#verify();
      this.#record(verdict);
      return this.mayWrite ? success(undefined) : failure('KAFKA_STORAGE_ERROR', verdict.message);
    });
  }

  async #self(): Promise<Result<Owner>> {
    const { image, controller, platform, clusterId } = this.options;
    const known = image().remoteStorageId;
    if (known !== undefined) return success({ storageId: known, clusterId });
    const claimed = await controller.claimStorageId(randomUuid((count) => platform.random.bytes(count)));
    return claimed.ok ? success({ storageId: claimed.value, clusterId }) : claimed;
  }

  async #verify(): Promise<Verdict> {
    const { store, signal, image } = this.options;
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
    return stored.ok ? this.#compare(self.value, parseOwner(stored.value)) : unverified(stored.error.message);
  }

  /** Creates the owner object, unless the prefix has objects: they may be those of a cluster whose owner object is lost. */
  async #claimIfUnused(self: Owner): Promise<StoreResult<unknown>> {
    const { store, signal } = this.options;
    for (const prefix of [BACKUP_PREFIX, TOPICS_PREFIX]) {
      const page = await store.list(prefix, undefined, signal);
      if (!page.ok || page.value.objects.length > 0) return page;
    }
    // Brokers of one cluster write the same content. If a store ignores `ifAbsent`, the last cluster to write wins.
    return store.put(OWNER_KEY, Buffer.from(ownerText(self)), { signal, ifAbsent: true });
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
    if (owner.storageId === self.storageId) return { ownership: 'owned', message: '' };
    const ids = `cluster id ${clipAttribute(owner.clusterId)}, storage id ${clipAttribute(owner.storageId)}`;
    const foreign = `${store.url} belongs to another cluster (${ids}); this cluster has storage id ${self.storageId}.`;
    if (isRestoreSource) return { ownership: 'awaiting-restore', message: `${foreign} ${TAKE_OVER_ADVICE}` };
    const advice =
      'Give each cluster its own remote.log.storage.url, or set remote.log.restore.url to restore from it.';
    return { ownership: 'foreign-owner', message: `${foreign} ${advice}` };
  }

  #record({ ownership, message }: Verdict): void {
    const { platform, store, checkIntervalMs, signal, onChanged } = this.options;
    if (signal.aborted) return;
    const isChanged = ownership !== this.#state || (ownership !== 'owned' && this.lastError === undefined);
    this.#state = ownership;
    if (ownership !== 'unverified') this.#isDisowned = ownership !== 'owned';
    if (ownership === 'owned') this.#failures.succeeded();
    else this.#failures.failed(message);
    this.#timer?.cancel();
    const delayMs = ownership === 'owned' ? checkIntervalMs : this.#failures.backoffMs(checkIntervalMs);
    this.#timer = platform.timers.after(delayMs, () => void this.check());
    if (!isChanged) return;
    const facts = { url: store.url, state: ownership, reason: message };
    if (ownership === 'owned') platform.logger.info('verified the owner of the object store', { url: store.url });
    else
      platform.logger.warn(
        'failed to verify the owner of the object store; uploads and deletions are suspended',
        facts,
      );
    onChanged();
  }
}

function unverified(message: string): Verdict {
  return { ownership: 'unverified', message };
}

function hasAnyRemoteRecords(image: MetadataImage): boolean {
  for (const { state } of image.remoteLogs()) if (hasRemoteRecords(state)) return true;
  return false;
}
