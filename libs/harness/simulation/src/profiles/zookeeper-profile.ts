import { createActiveControllerChannel } from '@milena/controller-client';
import type { RaftDriver } from '@milena/raft-driver';
import { streamingZnodeWrites } from '@milena/zookeeper-server';
import { createZnodeCheckers } from '../checkers/znodes/znode-checkers';
import { FaultInjector } from '../faults/fault-injector';
import { drawFaultMix } from '../faults/fault-mix';
import type { ProcessIncarnation } from '../machine';
import { attachZookeeperServer, ZOOKEEPER_PORT } from '../nodes/attach-zookeeper-server';
import { plantInCalls, plantInFollowedLog, type ShimBug } from '../nodes/planted/planted-shim';
import { SimulatedQuorum } from '../nodes/simulated-quorum';
import { drawStorageSettings } from '../nodes/storage-settings';
import type { SeedReport } from '../seed-report';
import { VoterOperator } from '../workload/voter-operator';
import { ZookeeperClients } from '../workload/znodes/zookeeper-clients';
import { createWorld, type World } from '../world';
import { playWorld } from '../world-run';
import type { ProfileOptions } from './profile-options';

const FAULTY_MS = 12_000;
const FAULTY_MS_SIMPLER = [1_000, 2_000, 4_000, 6_000, 8_000, 10_000];
const RECOVERY_MS = 5_000;
/** Faults are this much rarer than in the `quorum` profile: clients need time to build up state that can be lost. */
const FAULT_PAUSE_FACTOR = 3;
const DISK_PAUSE_MS = 3_000;
const CHECK_STATE_EVERY_MS = 2_000;

/**
 * Runs one seed of the `zookeeper` profile: 3 controllers and 2 or 3 ZooKeeper shims. Clients create, write, read and
 * watch a few shared znodes, switch shims, fall silent and return. After 12 simulated seconds of faults and healing,
 * every client must get a response; once they have all vanished, their sessions and ephemeral znodes must be gone.
 */
export async function runZookeeperSeed(seed: number, options: ProfileOptions = {}): Promise<SeedReport> {
  const world = createWorld(seed, options);
  const random = world.random.fork('zookeeper profile');
  const { choices } = world;
  const drawn = drawFaultMix(random, { crashesAndNetworkOnly: false });
  const mix = { ...drawn, meanPauseMs: FAULT_PAUSE_FACTOR * drawn.meanPauseMs };
  const quorum: SimulatedQuorum = new SimulatedQuorum({
    world,
    random,
    voters: 3,
    observers: choices.setting('shims', 2 + random.below(2), [2]),
    clockErrors: false,
    slowDisks: choices.setting('slow disks', random.chance(0.3), [false]),
    habits: drawStorageSettings(world),
    plant: options.plant ?? {},
    observerService: (incarnation, metadataLog) =>
      serveShim({ world, quorum, bug: options.plant?.shim }, incarnation, metadataLog),
  });
  const { machines } = quorum;
  const clients = new ZookeeperClients({
    world,
    shims: quorum.observers.map(({ machine }) => ({ host: machine.host, port: ZOOKEEPER_PORT })),
    checkers: createZnodeCheckers(world, quorum.checkers.truth),
  });
  const controllers = quorum.channel('operator of disks');
  const operator = new VoterOperator({ world, quorum, controllers, changesVoters: false, meanPauseMs: DISK_PAUSE_MS });
  const faults = new FaultInjector(
    {
      world,
      machines,
      hosts: [...machines.map(({ host }) => host), 'outside'],
      fragile: machines,
      mayDecay: (machine) => operator.toleratesDataLoss(machine),
      leader: () => quorum.leader,
    },
    mix,
  );
  const faultyMs = choices.setting('faulty ms', FAULTY_MS, FAULTY_MS_SIMPLER);

  return playWorld(seed, {
    name: 'zookeeper',
    world,
    checkAfterEvent: () => quorum.checkAfterEvent(),
    acknowledged: () => clients.acknowledged,
    async play(run) {
      await quorum.start();
      clients.start();
      void operator.run();
      faults.start();
      for (let passedMs = 0; passedMs < faultyMs; passedMs += CHECK_STATE_EVERY_MS) {
        await run(Math.min(CHECK_STATE_EVERY_MS, faultyMs - passedMs));
        quorum.checkState();
      }
      faults.heal();
      operator.stop();
      clients.stop();
      void operator.repairQuorum();
      await run(RECOVERY_MS);
      await clients.conclude(run);
      quorum.checkState(true);
    },
  });
}

/** Starts a ZooKeeper shim on an observer of the quorum. */
function serveShim(
  {
    world,
    quorum,
    bug,
  }: { readonly world: World; readonly quorum: SimulatedQuorum; readonly bug: ShimBug | undefined },
  incarnation: ProcessIncarnation,
  metadataLog: RaftDriver,
): void {
  const { platform, network } = incarnation;
  const bootstrap = quorum.nodes.map(({ endpoint }) => endpoint);
  const connector = streamingZnodeWrites(network.connector, platform);
  const channel = createActiveControllerChannel({ platform, connector, metadataLog, bootstrap });
  attachZookeeperServer({
    world,
    incarnation,
    metadataLog: plantInFollowedLog(metadataLog, bug),
    controllerChannel: plantInCalls(channel, bug),
    clusterId: quorum.clusterId,
    bug,
  });
}
