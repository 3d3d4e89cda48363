import type { PartitionLog } from '@milena/log-store';
import { NO_OFFSET, topicPartitionName, type Offset, type TopicPartition } from '@milena/model';
import type { BrokerNode } from '../nodes/broker-node';
import { newestBatchesFirst } from '../read-log';
import type { World } from '../world';
import { compactedKeys, type CompactedKeys } from './compacted-keys';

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
      return log === undefined
        ? []
        : [{ host: broker.host, log, keys: keysOf(broker, log), open: openTransactionsOf(log) }];
    });
    for (const replica of replicas) {
      for (const other of replicas) {
        const report = (text: string): void =>
          world.report(INVARIANT, `${topicPartitionName(partition)}: ${replica.host} ${text}, unlike ${other.host}`);
        for (const [key, record] of replica.keys) {
          if (record?.isTombstone !== false || record.commit.offset >= other.log.logEndOffset) continue;
          if (other.keys.get(key) === undefined) report(`still has the key of offset ${record.offset}`);
        }
        if (replica.log.logEndOffset !== other.log.logEndOffset) continue;
        for (const at of replica.open) if (!other.open.includes(at)) report(`has an open transaction at offset ${at}`);
      }
    }
  }
}

function keysOf({ machine }: BrokerNode, { dir }: PartitionLog): CompactedKeys {
  const batches = [...newestBatchesFirst(machine.filesAt(dir), dir)].reverse();
  return compactedKeys(Buffer.concat(batches.map(({ bytes }) => bytes)));
}

function openTransactionsOf(log: PartitionLog): readonly Offset[] {
  return Array.from(log.producers(), (each) => each.currentTxnFirstOffset).filter((at) => at !== NO_OFFSET);
}
