import { MalformedInput } from '@milena/bytes';
import type { PartitionLog } from '@milena/log-store';
import { topicPartitionName, type TopicPartition } from '@milena/model';
import type { Disk } from '@milena/platform';
import { batchesOf, decodeRecords, readTransactionMarker, verifyCrc } from '@milena/record-batch';
import { contentOf } from '../read-log';
import type { World } from '../world';

const INVARIANT = 'P21 compaction retains the committed record of a key';

/** The state of a replica's log that tells when it was compacted or truncated. */
export type WatchedLog = Pick<PartitionLog, 'dir' | 'firstDirtyOffset' | 'truncations'>;

/** A broker, as far as `CommittedKeys` reads it. */
export interface WatchedBroker {
  readonly host: string;
  readonly machine: { readonly disk: Disk };
  replica(partition: TopicPartition): WatchedLog | undefined;
}

/** The keys of a log, each with the offset of a committed record, or undefined if it has only open or aborted ones. */
type Keys = ReadonlyMap<string, number | undefined>;

interface Observation {
  readonly firstDirtyOffset: number;
  readonly truncations: number;
  readonly keys: Keys | undefined;
}

/**
 * Checks P21 after every compaction of a replica: a record of an open or aborted transaction never replaces the
 * committed record of its key. Clients rarely see such a loss, because a coordinator serves from memory and the next
 * commit writes the key again. The checker therefore reads the files.
 */
export class CommittedKeys {
  readonly #observations = new WeakMap<WatchedLog, Observation>();

  constructor(
    private readonly world: Pick<World, 'report'>,
    private readonly brokers: readonly WatchedBroker[],
    private readonly partitions: readonly TopicPartition[],
  ) {}

  /** Call after every event. Reads a log only if it is new, or was compacted or truncated since the last call. */
  check(): void {
    for (const broker of this.brokers) {
      for (const partition of this.partitions) this.#checkReplica(broker, partition);
    }
  }

  #checkReplica(broker: WatchedBroker, partition: TopicPartition): void {
    const log = broker.replica(partition);
    if (log === undefined) return;
    const { firstDirtyOffset, truncations } = log;
    const before = this.#observations.get(log);
    if (before?.firstDirtyOffset === firstDirtyOffset && before.truncations === truncations) return;
    const keys = readKeys(broker.machine.disk, log.dir);
    this.#observations.set(log, { firstDirtyOffset, truncations, keys });
    // A truncation may remove a commit marker.
    if (before?.truncations !== truncations) return;
    for (const [key, at] of keys ?? []) {
      const lost = at === undefined ? before.keys?.get(key) : undefined;
      if (lost === undefined) continue;
      const text = `has only uncommitted records of the key that was committed at offset ${lost}`;
      this.world.report(INVARIANT, `${topicPartitionName(partition)}: ${broker.host} ${text}`);
    }
  }
}

/** Returns the keys in a partition directory, or undefined if a batch is corrupt. */
function readKeys(disk: Disk, dir: string): Keys | undefined {
  const names = disk.exists(dir) ? disk.list(dir).filter((name) => name.endsWith('.log')) : [];
  try {
    return keysOf(Buffer.concat(names.map((name) => contentOf(disk, `${dir}/${name}`))));
  } catch (error) {
    if (error instanceof MalformedInput) return undefined;
    throw error;
  }
}

function keysOf(batches: Buffer): Keys | undefined {
  const keys = new Map<string, number | undefined>();
  const pendingByProducer = new Map<number, Map<string, number>>();
  for (const { header, bytes } of batchesOf(batches)) {
    if (!verifyCrc(bytes)) return undefined;
    const pending = pendingByProducer.get(header.producerId) ?? new Map<string, number>();
    if (header.isControl) {
      if (readTransactionMarker(bytes)?.outcome === 'commit') for (const [key, at] of pending) keys.set(key, at);
      pendingByProducer.delete(header.producerId);
      continue;
    }
    if (header.isTransactional) pendingByProducer.set(header.producerId, pending);
    for (const record of decodeRecords(bytes)) {
      const key = record.key?.toString('hex') ?? '';
      if (header.isTransactional) pending.set(key, record.offset);
      keys.set(key, header.isTransactional ? keys.get(key) : record.offset);
    }
  }
  return keys;
}
