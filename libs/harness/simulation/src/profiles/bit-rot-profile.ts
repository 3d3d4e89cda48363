import type { MetadataImage } from '@milena/metadata';
import { topicPartitionName, uuidFromBytes, type TopicPartition } from '@milena/model';
import { readBatchExtent } from '@milena/record-batch';
import { checkReplicasMatch } from '../checkers/partition-replicas';
import { createQuorumCheckers } from '../checkers/quorum-checkers';
import { KafkaClient } from '../clients/kafka-client';
import { drawDurabilityGuarantee } from '../durability-guarantee';
import { BitRot } from '../faults/bit-rot';
import { FaultInjector } from '../faults/fault-injector';
import { drawFaultMix } from '../faults/fault-mix';
import type { BrokerNode } from '../nodes/broker-node';
import { createClusterNodes, type ClusterNodes } from '../nodes/cluster-nodes';
import { drawDiskReads } from '../nodes/disk-reads';
import { contentOf } from '../read-log';
import type { SeedReport } from '../seed-report';
import { untilDone } from '../until-done';
import { fetchPartition } from '../workload/records/fetch-partition';
import { RecordTraffic, TRAFFIC_TOPIC } from '../workload/records/record-traffic';
import { createTopics } from '../workload/topics-of-cluster';
import { createWorld, type World } from '../world';
import { playWorld } from '../world-run';
import type { ProfileOptions } from './profile-options';

const SET_UP_MS = 10_000;
/** Time without faults, in which the first segments are closed and checkpointed. */
const FILLING_MS = 3_000;
const FAULTY_MS = 7_000;
const RECOVERY_MS = 15_000;
/** Slow enough that consumers often reach corrupt bytes before the scrubber does. */
const SCRUBBER_KEYS = { 'log.scrubber.interval.ms': '3000', 'log.scrubber.repair.backoff.ms': '500' };

interface Parts {
  readonly world: World;
  readonly nodes: ClusterNodes;
  readonly traffic: RecordTraffic;
  readonly rot: BitRot;
  /** Returns the committed metadata. */
  readonly image: () => MetadataImage;
}

type Run = (forMs: number) => Promise<void>;

/**
 * Runs one seed of the `bit-rot` profile: bits flip in closed segments of three brokers, amid crashes and network faults,
 * while consumers read old records. No consumer may get a wrong byte (B1), every segment must be restored (B2), and no
 * follower may store a wrong byte (B3).
 */
export async function runBitRotSeed(seed: number, options: ProfileOptions = {}): Promise<SeedReport> {
  const world = createWorld(seed, options);
  const random = world.random.fork('bit rot profile');
  const clusterId = uuidFromBytes(random.bytes(16));
  const checkers = createQuorumCheckers(world);
  const reads = drawDiskReads(world);
  const nodes: ClusterNodes = createClusterNodes({
    world,
    random,
    clusterId,
    checkers,
    plant: options.plant ?? {},
    ...reads,
    brokerKeys: { ...reads.brokerKeys, ...SCRUBBER_KEYS },
    beforeBrokerChange: () => undefined,
  });
  const bootstrap = nodes.brokers.map(({ endpoint }) => endpoint);
  const traffic = new RecordTraffic({ world, random, bootstrap, countMax: 2 });
  const rot = new BitRot({ world, brokers: nodes.brokers, partitions: traffic.partitions });
  const report = await playWorld(seed, {
    name: 'bit-rot',
    world,
    checkAfterEvent: () => undefined,
    acknowledged: () => traffic.history.acknowledged,
    play: (run) => play({ world, nodes, traffic, rot, image: () => checkers.truth.image }, run),
  });
  return { ...report, bitFlips: rot.flips };
}

async function play({ world, nodes, traffic, rot, image }: Parts, run: Run): Promise<void> {
  const { controllers, brokers } = nodes;
  const { partitions } = traffic;
  const random = world.random.fork('bit rot run');
  const until = (complaint: string | (() => string), done: Promise<unknown>, withinMs = RECOVERY_MS): Promise<void> =>
    untilDone(world, run, done, { withinMs, complaint });
  const voters = controllers.map(({ asVoter }) => asVoter);
  for (const node of controllers) await world.time.resolve(node.format({ kind: 'initial', voters }));
  for (const node of brokers) await world.time.resolve(node.format());
  const machines = [...controllers, ...brokers].map(({ machine }) => machine);
  for (const machine of machines) machine.start();
  const guarantee = drawDurabilityGuarantee(random, world.choices);
  const configs = { ...guarantee.topicConfig, 'segment.ms': '700', 'index.interval.bytes': '300' };
  const creation = { world, random, controllers: controllers.map(({ endpoint }) => endpoint) };
  const created = createTopics(creation, [{ name: TRAFFIC_TOPIC, partitions: partitions.length, configs }]);
  await until('the topic could not be created', created, SET_UP_MS);
  const producing = traffic.run();
  await until('not every replica is in sync', traffic.allInSync(partitions, brokers, image), SET_UP_MS);
  // A broker that is down while the first segments fill must copy them from a leader that may be corrupt by then.
  const late = world.choices.setting('late follower', random.chance(0.5), [false]) ? brokers.at(-1) : undefined;
  late?.machine.crash('keep');
  await run(FILLING_MS);
  const reader = new OldRecordReader(world, nodes, partitions);
  const faults = new FaultInjector(
    {
      world,
      machines,
      hosts: [...machines.map(({ host }) => host), 'outside'],
      leader: () => undefined,
      bears: ({ host }, mode) => !brokers.some((each) => each.host === host) || guarantee.brokersBear.includes(mode),
    },
    drawFaultMix(random, { crashesAndNetworkOnly: true }),
  );
  void rot.run();
  void reader.run();
  faults.start();
  await run(FAULTY_MS / 2);
  late?.machine.start();
  await run(FAULTY_MS / 2);
  for (const each of [rot, traffic]) each.stop();
  nodes.strayProposals.heal();
  faults.heal();
  await until('not every batch was acknowledged', producing);
  const repaired = async (): Promise<void> => {
    while (rot.corruptSegments().length > 0) await traffic.client.pause(200);
  };
  await until(() => `B2: ${rot.corruptSegments().join(', ')} not repaired`, repaired());
  await until('not every replica is in sync', traffic.allInSync(partitions, brokers, image));
  reader.stop();
  traffic.stopReading();
  await until('not every partition could be read', traffic.conclude());
  for (const partition of partitions) checkSameBytes(world, brokers, partition);
  checkReplicasMatch(world, brokers, partitions);
  reader.check();
}

/** Checks B3. A follower that has copied a corrupt byte differs from the repaired leader. */
function checkSameBytes(world: World, brokers: readonly BrokerNode[], partition: TopicPartition): void {
  const expected = bytesOf(brokers[0], partition);
  const other = brokers.find((broker) => !bytesOf(broker, partition).equals(expected));
  if (other === undefined) return;
  const what = `${topicPartitionName(partition)} differs between ${brokers[0]?.host} and ${other.host}`;
  world.report('B3 no follower stores a corrupt byte', what);
}

/** The log files of a replica, concatenated. */
function bytesOf(broker: BrokerNode | undefined, partition: TopicPartition): Buffer {
  const dir = broker?.replica(partition)?.dir;
  if (broker === undefined || dir === undefined) return Buffer.alloc(0);
  const { disk } = broker.machine;
  const segments = disk.list(dir).filter((name) => name.endsWith('.log'));
  return Buffer.concat(segments.map((name) => contentOf(disk, `${dir}/${name}`)));
}

/** Fetches from random old offsets, and finally compares every byte that it got with the repaired log. */
class OldRecordReader {
  readonly #responses: { partition: TopicPartition; fetchOffset: number; records: Buffer }[] = [];
  #isStopped = false;

  constructor(
    private readonly world: World,
    private readonly nodes: ClusterNodes,
    private readonly partitions: readonly TopicPartition[],
  ) {}

  async run(): Promise<void> {
    const { world, nodes, partitions } = this;
    const random = world.random.fork('old records');
    const bootstrap = nodes.brokers.map(({ endpoint }) => endpoint);
    const client = new KafkaClient(world, bootstrap, 'reader of old records');
    const ends = new Map<TopicPartition, number>();
    while (!this.#isStopped) {
      for (const partition of partitions) {
        const fetchOffset = random.below(ends.get(partition) ?? 1);
        const found = await fetchPartition(client, partition, { fetchOffset, isolation: 'uncommitted' });
        if (found === undefined) await client.refresh([partition.topic]);
        else ends.set(partition, Math.max(1, found.highWatermark));
        const records = Buffer.from(found?.records ?? []);
        if (records.length > 0) this.#responses.push({ partition, fetchOffset, records });
      }
      await client.pause(100);
    }
  }

  stop(): void {
    this.#isStopped = true;
  }

  /** Checks B1: each response is a part of the log, beginning with the batch that has the fetch offset. */
  check(): void {
    const logs = new Map(this.partitions.map((partition) => [partition, bytesOf(this.nodes.brokers[0], partition)]));
    for (const { partition, fetchOffset, records } of this.#responses) {
      const log = logs.get(partition) ?? Buffer.alloc(0);
      let position = 0;
      while (position < log.length && readBatchExtent(log, position).nextOffset <= fetchOffset) {
        position += readBatchExtent(log, position).sizeInBytes;
      }
      if (log.subarray(position, position + records.length).equals(records)) continue;
      const what = `the fetch of ${topicPartitionName(partition)} at ${fetchOffset} differs from the log`;
      this.world.report('B1 no consumer gets a corrupt byte', what);
    }
  }
}
