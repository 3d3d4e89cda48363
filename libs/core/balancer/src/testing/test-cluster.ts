import { createDelta, emptyImage, type MetadataImage, type MetadataRecord } from '@milena/metadata';
import { offset, uuidFromBytes, ZERO_UUID, type Uuid } from '@milena/model';
import type { Plan, PlanRequest } from '../plan';

export interface TestBroker {
  readonly id: number;
  readonly rack?: string | undefined;
  readonly machine?: string | undefined;
  readonly spareBytes?: number;
  readonly state?: 'fenced' | 'cordoned' | 'decommissioning' | 'maintenance' | undefined;
}

/** By default all replicas are in sync and the first one leads. */
export interface TestPartition {
  readonly replicas: readonly number[];
  readonly bytes?: number;
  readonly isr?: readonly number[];
  readonly leader?: number;
  readonly addingReplicas?: readonly number[];
  readonly removingReplicas?: readonly number[];
}

/** A cluster as plain data, for specs and the benchmark. */
export interface TestCluster {
  readonly brokers: readonly TestBroker[];
  readonly topics: Readonly<Record<string, readonly TestPartition[]>>;
  readonly allowsSharedMachines?: boolean;
}

export function requestOf(cluster: TestCluster): PlanRequest {
  const inState = (wanted: TestBroker['state']): Set<number> =>
    new Set(cluster.brokers.filter(({ state }) => state === wanted).map(({ id }) => id));
  return {
    image: imageOf(cluster),
    allowsSharedMachines: cluster.allowsSharedMachines ?? false,
    cordoned: inState('cordoned'),
    decommissioning: inState('decommissioning'),
    inMaintenance: inState('maintenance'),
    sizeOf: (topic, partition) => cluster.topics[topic.name]?.[partition]?.bytes ?? 0,
    spareBytes: new Map(cluster.brokers.map(({ id, spareBytes = Infinity }) => [id, spareBytes])),
  };
}

/** The cluster once all moves of the plan are complete. */
export function afterPlan(cluster: TestCluster, { moves }: Plan): TestCluster {
  const topics = Object.fromEntries(
    Object.entries(cluster.topics).map(([name, partitions]) => [name, [...partitions]]),
  );
  for (const { topic, partition, to } of moves) {
    const partitions = topics[topic] ?? [];
    partitions[partition] = { replicas: to, bytes: partitions[partition]?.bytes ?? 0 };
  }
  return { ...cluster, topics };
}

/** The number of replicas that the plan creates. */
export function copiedReplicas({ moves }: Plan): number {
  return moves.reduce((sum, { from, to }) => sum + to.filter((id) => !from.includes(id)).length, 0);
}

function imageOf(cluster: TestCluster): MetadataImage {
  const delta = createDelta(emptyImage);
  let next = 0;
  for (const record of recordsOf(cluster)) delta.replay(record, offset(next++), 1);
  return delta.apply();
}

function* recordsOf({ brokers, topics }: TestCluster): Iterable<MetadataRecord> {
  for (const { id, rack, machine, state } of brokers) {
    yield {
      type: 'RegisterBrokerRecord',
      brokerId: id,
      incarnationId: numberedUuid(id),
      listeners: [],
      features: [],
      ...(rack === undefined ? {} : { rack }),
      ...(machine === undefined ? {} : { machineId: machine }),
      fenced: state === 'fenced',
      inControlledShutdown: false,
      logDirectories: [],
    };
  }
  for (const [position, [name, partitions]] of Object.entries(topics).entries()) {
    const topicId = numberedUuid(position);
    yield { type: 'TopicRecord', name, topicId };
    for (const [partitionId, partition] of partitions.entries()) {
      const { replicas, isr = replicas, leader = isr[0] ?? -1, addingReplicas = [], removingReplicas = [] } = partition;
      yield {
        type: 'PartitionRecord',
        topicId,
        partitionId,
        replicas,
        isr,
        leader,
        addingReplicas,
        removingReplicas,
        leaderEpoch: 0,
        partitionEpoch: 0,
        leaderRecoveryState: 'RECOVERED',
        directories: replicas.map(() => ZERO_UUID),
      };
    }
  }
}

function numberedUuid(number: number): Uuid {
  const bytes = Buffer.alloc(16, 1);
  bytes.writeUInt32BE(number, 12);
  return uuidFromBytes(bytes);
}
