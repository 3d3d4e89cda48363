import type { MetadataImage } from '@milena/metadata';
import { uuidFromBytes } from '@milena/model';
import { sleep } from '@milena/platform';
import { createQuorumCheckers } from '../checkers/quorum-checkers';
import { syncedGuarantee } from '../durability-guarantee';
import { ClusterFaults } from '../faults/cluster-faults';
import { RegistryFaults } from '../faults/registry-faults';
import { createClusterNodes } from '../nodes/cluster-nodes';
import { RegistryNode, SCHEMAS_TOPIC } from '../nodes/registry-node';
import type { SeedReport } from '../seed-report';
import { untilDone } from '../until-done';
import { SchemaClients } from '../workload/schemas/schema-clients';
import { createTopics } from '../workload/topics-of-cluster';
import { createWorld, type World } from '../world';
import { playWorld } from '../world-run';
import type { ProfileOptions } from './profile-options';

/** The defaults of the brokers, tuned so that a tombstone is removed within the pause of an instance. */
const EAGER_COMPACTION = {
  'log.roll.ms': '700',
  'log.cleaner.min.cleanable.ratio': '0',
  'log.cleaner.delete.retention.ms': '300',
};
const FAULTY_MS = 12_000;
/** Longer than the client's request timeout of 10 s, which a request on a half-open connection may use up. */
const RECOVERY_MS = 20_000;
const COMPACTION_MS = 2_000;

/**
 * Runs one seed of the `schema-registry` profile: three production schema registries write to one compacted topic, under the
 * faults of the `cluster` profile.
 */
export async function runSchemaRegistrySeed(seed: number, options: ProfileOptions = {}): Promise<SeedReport> {
  const world = createWorld(seed, options);
  const random = world.random.fork('schema-registry profile');
  // With 1, the topic is one that another registry has left, and the assumption of fresh reads is false (decision 84).
  const promise = syncedGuarantee(world.choices.setting('min in-sync replicas', random.chance(0.2) ? 1 : 2, [2]));
  const checkers = createQuorumCheckers(world);
  const { controllers, brokers, strayProposals } = createClusterNodes({
    world,
    random,
    checkers,
    clusterId: uuidFromBytes(random.bytes(16)),
    plant: options.plant ?? {},
    brokerKeys: EAGER_COMPACTION,
    beforeBrokerChange: () => undefined,
  });
  const bootstrap = brokers.map(({ endpoint }) => endpoint);
  const registries = [1, 2, 3].map((number) => new RegistryNode({ world, host: `registry-${number}`, bootstrap }));
  const image = () => checkers.truth.image;
  const partitionIn = (metadata: MetadataImage | undefined) => metadata?.topicByName(SCHEMAS_TOPIC)?.partition(0);
  /** Whether a serving broker has yet to learn of the latest leader epoch, and so may respond as a deposed leader. */
  const hasStaleBroker = () =>
    brokers.some(
      (broker) => broker.isServing && partitionIn(broker.image())?.leaderEpoch !== partitionIn(image())?.leaderEpoch,
    );
  let isHealed = false;
  const clients = new SchemaClients({
    world,
    registries,
    hasFreshReads: () => isHealed || promise.minInsyncReplicas > 1 || !hasStaleBroker(),
  });
  const leader = () => brokers.find(({ nodeId }) => nodeId === partitionIn(image())?.leader)?.host;

  async function play(run: (forMs: number) => Promise<void>): Promise<void> {
    const until: Until = (complaint, done) => untilDone(world, run, done, { withinMs: RECOVERY_MS, complaint });
    const voters = controllers.map(({ asVoter }) => asVoter);
    for (const node of controllers) await world.time.resolve(node.format({ kind: 'initial', voters }));
    for (const node of brokers) await world.time.resolve(node.format());
    for (const { machine } of [...controllers, ...brokers]) machine.start();
    if (promise.minInsyncReplicas === 1) {
      const topic = {
        name: SCHEMAS_TOPIC,
        partitions: 1,
        configs: { ...promise.topicConfig, 'cleanup.policy': 'compact' },
      };
      const creation = { world, random, controllers: controllers.map(({ endpoint }) => endpoint) };
      await until('the topic could not be created', createTopics(creation, [topic]));
    }
    const stateless = registries.map(({ machine }) => machine);
    for (const machine of stateless) machine.start();
    await until('no schema could be registered', clients.registerAt(registries[0]!));
    clients.start();
    const nodeHosts = [...controllers, ...brokers].map(({ machine }) => machine.host);
    const faults = [
      new ClusterFaults({ world, random, controllers, brokers, stateless, strayProposals, image, leader, promise }),
      new RegistryFaults({ world, registries: stateless, nodeHosts, leader }),
    ];
    for (const each of faults) each.start();
    await run(world.choices.setting('faulty ms', FAULTY_MS, [1_000, 4_000]));
    for (const each of faults) each.heal();
    clients.stop();
    await until('not every instance registers', Promise.all(registries.map((node) => clients.registerAt(node))));
    isHealed = true;
    await conclude({ world, clients, registries, until });
  }

  const acknowledged = () => clients.history.subjects.length + clients.history.chain.size;
  return playWorld(seed, { name: 'schema-registry', world, checkAfterEvent: () => undefined, acknowledged, play });
}

type Until = (complaint: string, done: Promise<unknown>) => Promise<void>;

/** Verifies the instances, and then one that has only the compacted topic, from which the highest id was deleted. */
async function conclude(run: {
  world: World;
  clients: SchemaClients;
  registries: readonly RegistryNode[];
  until: Until;
}) {
  const { world, clients, registries, until } = run;
  const node = registries[0]!;
  await until('not every schema could be read', Promise.all(registries.map((each) => clients.verifyAt(each))));
  const deleting = clients.registerAt(node).then((known) => clients.deleteAt(node, known));
  await until(
    'a subject could not be deleted',
    deleting.then(() => sleep(world.time.timers, COMPACTION_MS)),
  );
  node.machine.crash('keep');
  node.machine.start();
  await until('a restarted instance does not register', clients.registerAt(node));
  await until('a restarted instance does not return every schema', clients.verifyAt(node));
}
