import type { PartitionLog } from '@milena/log-store';
import { NO_OFFSET, topicPartitionName, type Offset, type TopicPartition } from '@milena/model';
import { batchesOf, decodeRecords } from '@milena/record-batch';
import type { BrokerNode } from '../nodes/broker-node';
import type { World } from '../world';

const INVARIANT = 'P20 no replica misses a tombstone or a transaction marker';

/** Checks P20 on compacted partitions whose replicas are all in sync. */
export function checkNoDeletionMissed(
  world: World,
  brokers: readonly BrokerNode[],
  partitions: readonly TopicPartition[],
): void {
  for (const partition of partitions) {
    const replicas = brokers.flatMap((broker) => {
      const log = broker.replica(partition);
      return log === undefined ? [] : [{ host: broker.host, log, keys: keysOf(log), open: openTransactionsOf(log) }];
    });
    for (const replica of replicas) {
      for (const other of replicas) {
        const report = (text: string): void =>
          world.report(INVARIANT, `${topicPartitionName(partition)}: ${replica.host} ${text}, unlike ${other.host}`);
        for (const [key, at] of replica.keys) {
          if (at !== undefined && at < other.log.logEndOffset && !other.keys.has(key))
            report(`still has the key of offset ${at}`);
        }
        if (replica.log.logEndOffset !== other.log.logEndOffset) continue;
        for (const at of replica.open) if (!other.open.includes(at)) report(`has an open transaction at offset ${at}`);
      }
    }
  }
}

/** Returns all keys of a log, each with its last offset if that holds a value outside a transaction. */
function keysOf(log: PartitionLog): ReadonlyMap<string, Offset | undefined> {
  const keys = new Map<string, Offset | undefined>();
  for (let from = log.logStartOffset; from < log.logEndOffset;) {
    const read = log.read({ from, upTo: log.logEndOffset, maxBytes: 1 << 20, minOneBatch: true });
    if (!read.ok || read.value.records.length === 0) break;
    for (const { header, bytes } of batchesOf(read.value.records)) {
      for (const { key, value, offset } of header.isControl ? [] : decodeRecords(bytes))
        keys.set(key?.toString('hex') ?? '', value === null || header.isTransactional ? undefined : offset);
    }
    from = read.value.nextOffset;
  }
  return keys;
}

function openTransactionsOf(log: PartitionLog): readonly Offset[] {
  return Array.from(log.producers(), (each) => each.currentTxnFirstOffset).filter((at) => at !== NO_OFFSET);
}
