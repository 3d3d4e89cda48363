import type { TxnMarkerEntry } from '@milena/cluster-protocol';
import { OFFSETS_TOPIC } from '@milena/metadata';
import type { ErrorName } from '@milena/model';
import type { MarkerEntry, ReplicaManager } from '@milena/replica-manager';
import type { WrittenDecisions } from './written-decisions';

/** The part of the group coordinator that the transaction coordinator needs. */
export interface OffsetsMarkerWriter {
  /** Writes a transaction marker to a partition of `__consumer_offsets`; resolves once the marker is committed. */
  endTransaction(partition: number, marker: MarkerEntry['marker'], timeoutMs: number): Promise<ErrorName>;
}

/** The destinations of transaction markers on this broker. */
export interface TransactionEndsTarget {
  readonly replicas: Pick<ReplicaManager, 'writeMarkers'>;
  readonly groups: OffsetsMarkerWriter;
  readonly written: WrittenDecisions;
}

/** A transaction marker for one partition. */
interface PartitionEnd extends MarkerEntry {
  readonly decision: number;
}

/**
 * Writes markers to partitions that this broker leads. Returns one error code per partition, in request order. Markers
 * for `__consumer_offsets` go through the group coordinator, which applies the pending offsets.
 */
export async function writeTransactionEnds(
  target: TransactionEndsTarget,
  ends: readonly TxnMarkerEntry[],
  timeoutMs: number,
): Promise<readonly ErrorName[]> {
  const all = ends.flatMap(({ partitions, decision, ...marker }) =>
    partitions.flatMap(({ topic, partitions: indexes }) =>
      indexes.map((partition): PartitionEnd => ({ topicPartition: { topic, partition }, marker, decision })),
    ),
  );
  return Promise.all(all.map((end) => writeOnce(target, end, timeoutMs)));
}

async function writeOnce(target: TransactionEndsTarget, end: PartitionEnd, timeoutMs: number): Promise<ErrorName> {
  const { topicPartition, marker, decision } = end;
  const decided = { ...marker, decision };
  if (target.written.has(topicPartition, decided)) return 'NONE';
  const error = await write(target, end, timeoutMs);
  if (error === 'NONE') target.written.add(topicPartition, decided);
  return error;
}

function write(
  { replicas, groups }: TransactionEndsTarget,
  entry: PartitionEnd,
  timeoutMs: number,
): Promise<ErrorName> {
  const { topicPartition, marker } = entry;
  if (topicPartition.topic === OFFSETS_TOPIC) return groups.endTransaction(topicPartition.partition, marker, timeoutMs);
  return new Promise((resolve) => {
    replicas.writeMarkers({ entries: [entry], timeoutMs }, ([outcome]) =>
      resolve(outcome?.error ?? 'UNKNOWN_SERVER_ERROR'),
    );
  });
}
