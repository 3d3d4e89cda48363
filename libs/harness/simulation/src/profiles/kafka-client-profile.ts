import { OFFSETS_TOPIC } from '@milena/metadata';
import { uuidFromBytes } from '@milena/model';
import { createQuorumCheckers } from '../checkers/quorum-checkers';
import { drawDurabilityGuarantee } from '../durability-guarantee';
import { ClusterFaults } from '../faults/cluster-faults';
import { createClusterNodes } from '../nodes/cluster-nodes';
import type { SeedReport } from '../seed-report';
import { untilDone } from '../until-done';
import { ClientTraffic } from '../workload/records/client-traffic';
import { createTopics } from '../workload/topics-of-cluster';
import { createWorld } from '../world';
import { playWorld } from '../world-run';
import type { ProfileOptions } from './profile-options';

const TOPIC = 'events';
const PARTITIONS = [0, 1, 2, 3].map((partition) => ({ topic: TOPIC, partition }));
const FAULTY_MS = 12_000;
/** Longer than the client's request timeout and the group's rebalance timeout, both 30 s. */
const RECOVERY_MS = 45_000;

/**
 * Runs one seed of the `kafka-client` profile: the production Kafka client produces and consumes under the faults of the
 * `cluster` profile.
 */
export async function runKafkaClientSeed(seed: number, options: ProfileOptions = {}): Promise<SeedReport> {
  const world = createWorld(seed, options);
  const random = world.random.fork('kafka-client profile');
  const guarantee = drawDurabilityGuarantee(random, world.choices);
  const checkers = createQuorumCheckers(world);
  const { controllers, brokers, strayProposals } = createClusterNodes({
    world,
    random,
    checkers,
    clusterId: uuidFromBytes(random.bytes(16)),
    plant: options.plant ?? {},
    beforeBrokerChange: () => undefined,
  });
  const bootstrap = brokers.map(({ endpoint }) => endpoint);
  const traffic = new ClientTraffic({ world, bootstrap, topic: TOPIC, partitions: PARTITIONS });
  const image = () => checkers.truth.image;
  const leader = () => brokers.find(({ nodeId }) => nodeId === image().topicByName(TOPIC)?.partition(0)?.leader)?.host;

  async function play(run: (forMs: number) => Promise<void>): Promise<void> {
    const until = (complaint: string, done: Promise<unknown>) =>
      untilDone(world, run, done, { withinMs: RECOVERY_MS, complaint });
    const voters = controllers.map(({ asVoter }) => asVoter);
    for (const node of controllers) await world.time.resolve(node.format({ kind: 'initial', voters }));
    for (const node of brokers) await world.time.resolve(node.format());
    for (const { machine } of [...controllers, ...brokers]) machine.start();
    const created = createTopics({ world, random, controllers: controllers.map(({ endpoint }) => endpoint) }, [
      { name: TOPIC, partitions: PARTITIONS.length, configs: guarantee.topicConfig },
      { name: OFFSETS_TOPIC, partitions: 1, configs: guarantee.topicConfig },
    ]);
    await until('the topics could not be created', created);
    const producing = traffic.run();
    const faultOptions = { world, random, controllers, brokers, strayProposals, image, leader, promise: guarantee };
    const faults = new ClusterFaults(faultOptions);
    faults.start();
    await run(world.choices.setting('faulty ms', FAULTY_MS, [1_000, 4_000]));
    faults.heal();
    traffic.stop();
    await until('not every producer had a batch acknowledged', producing);
    await until('not every consumer received every record', traffic.conclude());
  }

  const acknowledged = () => traffic.history.acknowledged;
  return playWorld(seed, { name: 'kafka-client', world, checkAfterEvent: () => undefined, acknowledged, play });
}
