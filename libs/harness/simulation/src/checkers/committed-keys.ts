import type { PartitionLog } from '@milena/log-store';
import { offset, topicPartitionName, type TopicPartition } from '@milena/model';
import type { Disk } from '@milena/platform';
import { contentOf, intactBatches } from '../read-log';
import type { World } from '../world';
import { compactedKeys, type CommittedRecord, type CompactedKeys } from './compacted-keys';

const INVARIANT = 'P21 compaction retains the committed record of a key';

/** The state of a replica's log that tells when its committed keys may have changed. */
export type WatchedLog = Pick<
  PartitionLog,
  'dir' | 'firstDirtyOffset' | 'truncations' | 'logEndOffset' | 'epochAt' | 'producers'
>;

/** A broker, as far as `CommittedKeys` reads it. */
export interface WatchedBroker {
  readonly host: string;
  readonly machine: { filesAt(path: string): Disk };
  replica(partition: TopicPartition): WatchedLog | undefined;
}

/** A replica at its last check. */
interface Observation {
  readonly log: WatchedLog;
  readonly firstDirtyOffset: number;
  readonly truncations: number;
  logEndOffset: number;
  readonly openTransactions: string;
  /** The keys that the replica had when all its batches were last intact. */
  readonly keys: CompactedKeys;
}

/**
 * Checks P21: a record of an open or aborted transaction never replaces the committed record of its key, as long as the
 * replica has the offset of that commit. Clients rarely see such a loss, because a coordinator serves from memory and the
 * next commit writes the key again. The checker therefore reads the files.
 */
export class CommittedKeys {
  readonly #replicas: readonly { broker: WatchedBroker; partition: TopicPartition; seen?: Observation }[];

  constructor(
    private readonly world: Pick<World, 'report'>,
    brokers: readonly WatchedBroker[],
    partitions: readonly TopicPartition[],
  ) {
    this.#replicas = brokers.flatMap((broker) => partitions.map((partition) => ({ broker, partition })));
  }

  /** Call after every event. Reads a log only after a restart, a compaction, a truncation, or a change of its transactions. */
  check(): void {
    for (const replica of this.#replicas) {
      const { broker, partition, seen } = replica;
      const log = broker.replica(partition);
      if (log === undefined || (seen !== undefined && !hasChanged(log, seen))) continue;
      const keys = readKeys(broker.machine.filesAt(log.dir), log.dir);
      const { firstDirtyOffset, truncations, logEndOffset } = log;
      const state = { firstDirtyOffset, truncations, logEndOffset, openTransactions: openTransactionsOf(log) };
      replica.seen = { log, ...state, keys: keys ?? seen?.keys ?? new Map() };
      for (const [key, record] of keys ?? []) {
        const lost = record === undefined ? seen?.keys.get(key) : undefined;
        if (lost === undefined || !hasOffset(log, lost.commit)) continue;
        const text = `has only uncommitted records of the key that was committed at offset ${lost.offset}`;
        this.world.report(INVARIANT, `${topicPartitionName(partition)}: ${broker.host} ${text}`);
      }
    }
  }
}

function hasChanged(log: WatchedLog, seen: Observation): boolean {
  if (log !== seen.log || log.firstDirtyOffset !== seen.firstDirtyOffset || log.truncations !== seen.truncations)
    return true;
  if (log.logEndOffset === seen.logEndOffset) return false;
  seen.logEndOffset = log.logEndOffset;
  return openTransactionsOf(log) !== seen.openTransactions;
}

function openTransactionsOf(log: WatchedLog): string {
  return Array.from(log.producers(), (each) => each.currentTxnFirstOffset).join();
}

/** Whether no truncation or crash has removed an offset of a leader epoch from the log. Compaction may have. */
function hasOffset(log: WatchedLog, commit: CommittedRecord['commit']): boolean {
  return commit.offset < log.logEndOffset && log.epochAt(offset(commit.offset)) === commit.epoch;
}

/** Returns the keys in a partition directory, or undefined if a batch is corrupt. */
function readKeys(disk: Disk, dir: string): CompactedKeys | undefined {
  const names = disk.exists(dir) ? disk.list(dir).filter((name) => name.endsWith('.log')) : [];
  const batches = Buffer.concat(names.map((name) => contentOf(disk, `${dir}/${name}`)));
  const intactBytes = intactBatches(batches).reduce((sum, { sizeInBytes }) => sum + sizeInBytes, 0);
  return intactBytes === batches.length ? compactedKeys(batches) : undefined;
}
