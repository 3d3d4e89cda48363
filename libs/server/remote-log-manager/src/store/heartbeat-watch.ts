import type { Uuid } from '@milena/model';
import { pause, type ObjectStore, type Platform, type StoreResult } from '@milena/platform';
import { listObjects, versionPrefix } from '@milena/remote-log';
import { intervalMsOf, sequenceOf } from './compare-heartbeats';

export interface HeartbeatWatchOptions {
  readonly platform: Pick<Platform, 'clock' | 'timers'>;
  readonly store: ObjectStore;
  /** This broker's interval between two heartbeats. */
  readonly intervalMs: number;
  readonly signal: AbortSignal;
}

/** Returns the prefix of the heartbeat objects of the cluster with this storage id, and of its copies. */
export function heartbeatPrefix(storageId: Uuid): string {
  return `clusters/${storageId}/heartbeats/`;
}

/** Lists the heartbeats in the store, and measures on this broker's clock for how long there has been no new one. */
export class HeartbeatWatch {
  #newest: { readonly key: string; readonly sinceMs: number } | undefined;

  constructor(private readonly options: HeartbeatWatchOptions) {}

  /** The time since a listing first had the newest heartbeat; 0 before the first listing. */
  get silenceMs(): number {
    return this.#newest === undefined ? 0 : this.options.platform.clock.monotonicMs() - this.#newest.sinceMs;
  }

  /** Whether the silence is too long for a running cluster. */
  get isSilent(): boolean {
    return this.silenceMs >= this.#silenceMsMax;
  }

  /** Another cluster may have a longer interval than this broker. */
  get #silenceMsMax(): number {
    return 2 * Math.max(this.options.intervalMs, intervalMsOf(this.#newest?.key ?? ''));
  }

  /**
   * Begins the measurement again, because what has kept this broker from the store may have silenced other clusters
   * too.
   */
  reset(): void {
    this.#newest = undefined;
  }

  /** Returns the names of the heartbeats that sort after `after`, the oldest first. */
  async list(storageId: Uuid, after: string): Promise<StoreResult<readonly string[]>> {
    const prefix = heartbeatPrefix(storageId);
    const listing = await listObjects(this.options, prefix, after);
    if (!listing.ok) return listing;
    const keys = [...listing.value.keys()];
    const key = keys.at(-1) ?? prefix;
    if (key !== this.#newest?.key) this.#newest = { key, sinceMs: this.options.platform.clock.monotonicMs() };
    return { ok: true, value: keys.map((each) => each.slice(prefix.length)) };
  }

  /** Lists from the newest known heartbeat on, which skips the delete markers of older ones in a versioned bucket. */
  listNewest(storageId: Uuid): Promise<StoreResult<readonly string[]>> {
    const [, newest = ''] = this.#newest?.key.split(heartbeatPrefix(storageId)) ?? [];
    return this.list(storageId, versionPrefix(sequenceOf(newest)));
  }

  /**
   * Waits for at most two intervals, and returns whether a cluster with this storage id has written a heartbeat
   * meanwhile.
   */
  async isClusterRunning(storageId: Uuid): Promise<StoreResult<boolean>> {
    const { platform, signal } = this.options;
    const before = await this.list(storageId, '');
    if (!before.ok || before.value.length === 0 || this.isSilent)
      return before.ok ? { ok: true, value: false } : before;
    await pause(platform.timers, this.#silenceMsMax - this.silenceMs, signal);
    const after = await this.list(storageId, '');
    return after.ok ? { ok: true, value: after.value.at(-1) !== before.value.at(-1) } : after;
  }
}
