import type { ErrorName } from '@milena/model';
import type { Platform } from '@milena/platform';
import type { AcquiredRange } from '@milena/share-partitions';
import type { SharePartitionEntry, SharePartitionManager } from './share-partition-manager';
import type { SessionPartition } from './share-sessions';
import type { ShareRead } from './share-reader';
import type { AcquireLimits } from './led-share-partition';

export interface ShareFetch extends AcquireLimits {
  readonly groupId: string;
  readonly partitions: readonly SessionPartition[];
  readonly maxWaitMs: number;
  readonly minBytes: number;
  readonly maxBytes: number;
  /** Aborted when the client's connection closes. */
  readonly closed: AbortSignal;
}

/** The result of a share fetch for one partition. */
export interface SharedRecordsFetched extends SessionPartition {
  readonly error: ErrorName;
  readonly records: Buffer;
  readonly acquired: readonly AcquiredRange[];
}

interface Found extends SessionPartition {
  readonly shared: SharePartitionEntry;
  readonly read: ShareRead | undefined;
}

/** The fields of a partition's result when nothing was acquired. */
export const NO_RECORDS = { records: Buffer.alloc(0), acquired: [] };

/** Acquires records for share fetches, waiting for records if there are none. */
export class ShareFetches {
  #requests = 0;

  constructor(
    private readonly platform: Pick<Platform, 'clock' | 'timers'>,
    private readonly partitions: SharePartitionManager,
  ) {}

  /**
   * Resolves when `minBytes` are available, a partition has an error, or `maxWaitMs` has passed. Returns only the
   * partitions with records or an error.
   */
  async fetch(fetch: ShareFetch): Promise<readonly SharedRecordsFetched[]> {
    const { clock } = this.platform;
    // MaxBytes 0 acquires nothing, so it must not wait: it would take the wake-up of a member that wants records.
    const untilMs = clock.monotonicMs() + (fetch.maxBytes > 0 ? fetch.maxWaitMs : 0);
    // The first partition contributes the most records, so rotate the order.
    const first = (this.#requests += 1) % Math.max(1, fetch.partitions.length);
    const partitions = [...fetch.partitions.slice(first), ...fetch.partitions.slice(0, first)];
    for (;;) {
      if (fetch.closed.aborted) return [];
      const leftMs = untilMs - clock.monotonicMs();
      const { found, failed, bytes } = this.#read({ ...fetch, partitions });
      if (failed.length > 0 || leftMs <= 0 || bytes >= Math.max(1, fetch.minBytes)) {
        const given = acquireFromPartitions(fetch, found);
        if (failed.length + given.length > 0 || leftMs <= 0) return [...failed, ...given];
      }
      // If enough was read but none of it could be acquired, retry at once: more may follow it.
      const isAgain = bytes >= Math.max(1, fetch.minBytes);
      await this.#wait(found, isAgain ? 0 : leftMs);
    }
  }

  #read({ groupId, partitions, maxBytes }: ShareFetch) {
    const found: Found[] = [];
    const failed: SharedRecordsFetched[] = [];
    let bytes = 0;
    for (const { topicId, partition } of partitions) {
      const here = this.partitions.find({ groupId, topicId, partition });
      const read = here.ok && bytes < maxBytes ? here.value.led.read(maxBytes - bytes) : undefined;
      if (!here.ok) failed.push({ topicId, partition, error: here.error.code, ...NO_RECORDS });
      else if (typeof read === 'string') failed.push({ topicId, partition, error: read, ...NO_RECORDS });
      else found.push({ topicId, partition, shared: here.value, read });
      if (typeof read === 'object') bytes += read.records.length;
    }
    return { found, failed, bytes };
  }

  /** Waits until records may be available in one of the partitions, or the time is up. */
  #wait(found: readonly Found[], leftMs: number): Promise<void> {
    return new Promise((resolve) => {
      const wake = (): void => {
        timer.cancel();
        for (const { shared } of found) shared.waiting.remove(wake);
        resolve();
      };
      const timer = this.platform.timers.after(leftMs, wake);
      for (const { shared } of found) shared.waiting.add(wake);
    });
  }
}

function acquireFromPartitions(fetch: ShareFetch, found: readonly Found[]): SharedRecordsFetched[] {
  const given: SharedRecordsFetched[] = [];
  let left = fetch.recordsMax;
  for (const { topicId, partition, shared, read } of found) {
    if (read === undefined || left <= 0) continue;
    const records = shared.led.acquire(read, { ...fetch, recordsMax: left });
    // There may be records left for the next waiting member.
    shared.waiting.wakeNext();
    if (records === undefined) continue;
    given.push({ topicId, partition, error: 'NONE', ...records });
    for (const { firstOffset, lastOffset } of records.acquired) left -= lastOffset - firstOffset + 1;
  }
  return given;
}
