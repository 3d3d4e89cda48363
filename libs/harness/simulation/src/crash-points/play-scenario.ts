import { sleep } from '@milena/platform';
import type { CrashMode } from '@milena/platform/testing';
import type { Machine } from '../machine';
import { SimulatedQuorum } from '../nodes/simulated-quorum';
import type { SeedReport } from '../seed-report';
import { AdminWorkload } from '../workload/admin-workload';
import { ControllerWorkload } from '../workload/controller-workload';
import { startPseudoBroker } from '../workload/pseudo-broker';
import { createWorld, type World, type WorldOptions } from '../world';
import { playWorld } from '../world-run';
import type { CrashScenario, Stage } from './scenario';

/** The result of one run of a crash-point scenario. */
export interface CrashReport extends Pick<SeedReport, 'marks' | 'violation'> {
  /** Number of controller effects during `act`: disk operations, completed syncs and sent messages. */
  readonly effects: number;
}

/** The effect at which a scenario crashes a controller, and the crash mode. */
export interface CrashPoint {
  /** Number of the effect, counted from 1. The crash happens just before it. */
  readonly at: number;
  readonly mode: CrashMode;
}

/** A change that a scenario requested. */
interface Change {
  readonly what: string;
  send(): Promise<boolean>;
}

/** The cluster and workload that exist before a scenario starts. */
type CrashFixture = Omit<Stage, 'run'> & { readonly changes: readonly Change[] };

const SEED = 4;
const DOWN_MS = 100;
const RECOVERY_MS = 5_000;
const PROGRESS_MS = 2_000;
const RETRY_PAUSE_MS = 100;

/** Runs a scenario, with a crash if one is given, then heals all faults and checks progress and convergence. */
export async function playScenario(
  scenario: CrashScenario,
  crash: CrashPoint | undefined,
  { onLog }: Pick<WorldOptions, 'onLog'> = {},
): Promise<CrashReport> {
  const script = scenario.cluster && { settings: {}, actions: scenario.cluster.actions };
  const world = createWorld(SEED, { writes: 'inline', ...(onLog && { onLog }), ...(script && { script }) });
  const fixture = createFixture(world, scenario);
  const { quorum, workload } = fixture;
  const effects = new Effects(world, quorum.machines, crash);
  const { marks, violation } = await playWorld(SEED, {
    name: 'crash points',
    world,
    checkAfterEvent: () => quorum.checkAfterEvent(),
    acknowledged: () => workload.acknowledged,
    async play(run) {
      const stage: Stage = { ...fixture, run };
      await quorum.start();
      startBrokers(stage);
      await scenario.setUp(stage);
      effects.watch();
      await scenario.act(stage);
      effects.ignore();
      quorum.checkState();
      heal(stage, scenario);
      await run(RECOVERY_MS);
      const end = quorum.committedEnd;
      await demandProgress(stage, fixture.changes);
      quorum.checkConverged(end);
      workload.checkOutcome(quorum.checkers.truth.image);
      fixture.cluster?.checkOutcome(quorum);
    },
  });
  return { effects: effects.count, marks, violation };
}

function createFixture(world: World, scenario: CrashScenario): CrashFixture {
  const random = world.random.fork(scenario.name);
  const cluster = scenario.cluster && new ControllerWorkload({ world, brokers: scenario.cluster.brokers });
  const quorum = new SimulatedQuorum({
    world,
    random,
    observers: 0,
    clockErrors: false,
    slowDisks: false,
    plant: {},
    program: cluster && ((host) => cluster.program(host)),
    ...scenario.quorum,
  });
  const controllers = quorum.channel('workload');
  const workload = new AdminWorkload(world, controllers, { label: 'a', meanPauseMs: 50 });
  const changes: Change[] = [];
  let created = 0;
  const burst = (count: number): void => {
    for (let index = 0; index < count; index += 1) void workload.create(`topic-${created++}`);
  };
  const change = (what: string, send: () => Promise<boolean>): void => {
    changes.push({ what, send });
    void send();
  };
  return { world, quorum, controllers, workload, cluster, changes, burst, change };
}

function startBrokers({ world, quorum, controllers, cluster }: Stage): void {
  if (cluster !== undefined) return cluster.start(quorum);
  for (const id of [1, 2, 3]) startPseudoBroker(world, controllers, quorum.clusterId, id);
}

function heal({ world, quorum, cluster }: Stage, { stopsDrivers }: CrashScenario): void {
  world.network.healAll();
  for (const { machine } of quorum.nodes) {
    if (stopsDrivers === true) machine.crash('keep');
    machine.start();
  }
  for (const { machine } of quorum.observers) machine.start();
  cluster?.settle();
}

/** Checks liveness: after healing, a topic is created and every requested change completes within two seconds. */
async function demandProgress({ world, workload, run }: Stage, changes: readonly Change[]): Promise<void> {
  let isCreated = false;
  void workload.create('after-healing').then((outcome) => (isCreated = outcome));
  const undone = new Set(changes.map(({ what }) => what));
  for (const { what, send } of changes) void retryUntilDone(world, send).then(() => undone.delete(what));
  await run(PROGRESS_MS);
  const report = (text: string): void => world.report('L1 progress after healing', text);
  if (!isCreated) report('no topic could be created within two seconds');
  for (const what of undone) report(`${what} was not done within two seconds`);
}

async function retryUntilDone({ time }: World, send: () => Promise<boolean>): Promise<void> {
  while (!(await send())) await sleep(time.timers, RETRY_PAUSE_MS);
}

/** Counts the effects of machines and crashes a machine at the chosen one. */
class Effects {
  count = 0;

  constructor(
    private readonly world: World,
    private readonly machines: readonly Machine[],
    private readonly crash: CrashPoint | undefined,
  ) {}

  watch(): void {
    for (const machine of this.machines) machine.watchEffects(() => this.#take(machine));
  }

  ignore(): void {
    for (const machine of this.machines) machine.watchEffects(undefined);
  }

  #take(machine: Machine): void {
    // A crashed process has no effects: if it catches the error and continues within the same event, that fails too.
    if (!machine.isRunning) return machine.disk.crash('keep');
    this.count += 1;
    if (this.crash === undefined || this.count !== this.crash.at) return;
    machine.crash(this.crash.mode);
    this.world.time.timers.after(DOWN_MS, () => machine.start());
  }
}
