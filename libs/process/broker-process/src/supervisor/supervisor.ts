import { hostname } from 'node:os';
import { machineBrokers, reachableHost, type MachineBroker } from '@milena/config';
import { inconclusiveRestartCheck, type RestartCheck } from '@milena/controller';
import { noTracer, sleep, type DiskLock, type Platform } from '@milena/platform';
import { createNodePlatform } from '@milena/platform-node';
import { UnusableLogDirectory } from '@milena/raft-driver';
import type { SupervisorParts, SupervisorService } from '@milena/service-process';
import { lockBrokerDirectories } from './broker-directories';
import { ExitError, INVALID_CONFIG_EXIT_CODE } from './exit-error';
import { formatNewBrokers, isFormatted } from './format-new-brokers';
import { whyMachineNotReady } from './machine-readiness';
import { retireSurplusBrokers } from './retire-surplus-brokers';
import { SupervisedBroker } from './supervised-broker';

/** The brokers of a supervisor that was just killed need a moment to exit and to release their locks. */
const LOCK_RELEASE_MS = 1_000;

export interface SupervisorOptions extends SupervisorParts {
  readonly count: number;
  /** The command of this process. Each broker runs it again, with additional `--set` options. */
  readonly argv: readonly string[];
  readonly environment: Readonly<Record<string, string | undefined>>;
}

/** Runs the brokers of a machine as child processes, and combines their readiness, metrics and restart checks. */
export class Supervisor implements SupervisorService {
  readonly #platform: Platform;
  readonly #machineId: string;
  readonly #layout: readonly MachineBroker[];
  readonly #brokers: readonly SupervisedBroker[];
  readonly #lock: DiskLock;
  #obstacles: ReadonlyMap<number, string> = new Map();
  #scrapedIds: readonly number[] = [];
  #onAllFailed: (error: ExitError) => void = () => undefined;
  #isStopping = false;

  /** Throws if another supervisor uses the directories, or if `count` leaves out a broker that is still needed. */
  constructor(private readonly options: SupervisorOptions) {
    const { config, count, outputs } = options;
    this.#platform = createNodePlatform({ ...outputs, tracer: noTracer });
    this.#machineId = config.server.string('broker.machine.id') ?? reachableHost(config) ?? hostname();
    this.#layout = machineBrokers(config, count);
    this.#brokers = this.#layout.map((broker) => this.#supervised(broker));
    this.#lock = lockBrokerDirectories(this.#platform.disk, config);
    retireSurplusBrokers(this.#platform, config, this.#nodeIds);
    const perBroker = (value: (broker: SupervisedBroker) => number) => () =>
      this.#brokers.map((broker) => ({ labels: { node_id: `${broker.nodeId}` }, value: value(broker) }));
    outputs.meter.gauge(
      'milena_supervised_broker_up',
      "1 if the broker responded to its supervisor's scrape, 0 if it is down or hangs.",
      perBroker(({ nodeId }) => Number(this.#scrapedIds.includes(nodeId))),
    );
    outputs.meter.total(
      'milena_supervised_broker_restarts_total',
      'Times that the supervisor has restarted the broker.',
      perBroker(({ restartCount }) => restartCount),
    );
  }

  get #nodeIds(): readonly number[] {
    return this.#layout.map(({ nodeId }) => nodeId);
  }

  /** Starts the brokers. Stays pending while they run, and rejects when all of them have failed. */
  async start(): Promise<void> {
    const machineId = this.#machineId;
    this.#platform.logger.info('supervising brokers', { brokerIds: this.#nodeIds, machineId });
    await this.#checkNoBrokerRuns();
    if (this.#isStopping) return;
    this.#obstacles = await formatNewBrokers(this.#platform, this.options.config, { brokers: this.#layout, machineId });
    if (this.#isStopping) return;
    await new Promise((_resolve, reject) => {
      this.#onAllFailed = reject;
      for (const broker of this.#brokers) broker.start();
    });
  }

  /** Stops all brokers at the same time. Rejects if one of them did not shut down cleanly. */
  async stop(onProgress: () => void): Promise<void> {
    this.#isStopping = true;
    const exits = await Promise.all(
      this.#brokers.map(async (broker) => [broker, await broker.stop(onProgress)] as const),
    );
    this.#lock.release();
    const unclean = exits.flatMap(([{ nodeId }, exit]) => (exit ? [`broker ${nodeId} ${exit.description}`] : []));
    if (unclean.length > 0) throw new Error(unclean.join('; '));
  }

  handleHangup(): void {
    for (const broker of this.#brokers) broker.handleHangup();
  }

  async whyNotReady({ isr }: { readonly isr: boolean }): Promise<string | undefined> {
    if (this.#isStopping) return 'the brokers are stopping';
    const statuses = await Promise.all(this.#brokers.map(async (each) => [each.nodeId, await each.status()] as const));
    return whyMachineNotReady(new Map(statuses), isr ? 'whyNotInSync' : 'whyNotReady');
  }

  async metricsByNode(names: readonly string[]): Promise<ReadonlyMap<number, readonly string[]>> {
    const pages = await Promise.all(
      this.#brokers.map(async (broker) => {
        const families = await broker.send({ type: 'metrics', names });
        return families === undefined ? [] : [[broker.nodeId, families] as const];
      }),
    );
    const byNode = new Map(pages.flat());
    this.#scrapedIds = [...byNode.keys()];
    return byNode;
  }

  /** One broker checks for all, because each of them knows the ids of the others. A ready one is preferred. */
  async checkRestart(): Promise<RestartCheck> {
    const statuses = await Promise.all(this.#brokers.map((broker) => broker.send({ type: 'status' })));
    const ready = this.#brokers.find((_, index) => statuses[index] && statuses[index].whyNotReady === undefined);
    const checker = ready ?? this.#brokers.find((_, index) => statuses[index] !== undefined);
    const check = await checker?.send({ type: 'restartCheck' });
    return check ?? inconclusiveRestartCheck(this.#nodeIds, 'no broker of this supervisor has responded');
  }

  /** A broker without a supervisor would make only the first broker fail, and the others would start. */
  async #checkNoBrokerRuns(): Promise<void> {
    const { disk, timers } = this.#platform;
    const { metadataDir } = this.options.config;
    const path = `${metadataDir}/.lock`;
    if (disk.lockHolder(path) === undefined) return;
    await sleep(timers, LOCK_RELEASE_MS);
    const holder = disk.lockHolder(path);
    if (holder !== undefined) throw new UnusableLogDirectory(`log directory ${metadataDir} is in use by ${holder}`);
  }

  #supervised(broker: MachineBroker): SupervisedBroker {
    const { config, argv, environment, relayLogLine } = this.options;
    const { server } = config;
    const { nodeId } = broker;
    const overrides = {
      'node.id': nodeId,
      ...broker.overrides,
      'broker.machine.id': this.#machineId,
      'broker.supervised.ids': this.#nodeIds.join(),
      'monitor.listeners': '',
    };
    const platform = { ...this.#platform, logger: this.#platform.logger.child({ node_id: nodeId }) };
    return new SupervisedBroker({
      nodeId,
      platform,
      argv: [...argv, ...Object.entries(overrides).flatMap(([key, value]) => ['--set', `${key}=${value}`])],
      environment,
      relayLogLine,
      restart: {
        backoffMs: server.number('broker.restart.backoff.ms'),
        backoffMaxMs: server.number('broker.restart.backoff.max.ms'),
        startAttempts: server.number('broker.start.attempts'),
      },
      startObstacle: () => (isFormatted(platform, broker) ? undefined : this.#obstacles.get(nodeId)),
      onFailed: () => this.#exitIfAllFailed(),
    });
  }

  /** While any broker may still serve, an exit would only make systemd or Kubernetes restart the healthy ones too. */
  #exitIfAllFailed(): void {
    const failures = this.#brokers.flatMap(({ failure }) => failure ?? []);
    const [first] = failures;
    if (first === undefined || failures.length < this.#brokers.length) return;
    const isInvalid = failures.every(({ exitCode }) => exitCode === INVALID_CONFIG_EXIT_CODE);
    const message = `all brokers have failed; broker ${this.options.config.nodeId} ${first.description}`;
    this.#onAllFailed(new ExitError(isInvalid ? INVALID_CONFIG_EXIT_CODE : 1, message));
  }
}
