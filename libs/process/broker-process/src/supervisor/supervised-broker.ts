import type { Timer } from '@milena/platform';
import { BrokerChild, type BrokerChildOptions, type DescribedExit } from './broker-child';
import { RestartPolicy, type RestartSettings } from './restart-policy';
import type { BrokerRequest, BrokerResponses, BrokerStatus } from './supervisor-messages';

export interface SupervisedBrokerOptions extends BrokerChildOptions {
  readonly nodeId: number;
  readonly restart: RestartSettings;
  /** Returns why the broker must not be started now, if there is a reason. */
  readonly startObstacle: () => string | undefined;
  /** Called when the broker is no longer restarted. */
  readonly onFailed: () => void;
}

type State =
  | { readonly kind: 'stopped' }
  | { readonly kind: 'running'; readonly child: BrokerChild }
  | { readonly kind: 'backoff'; readonly exit: DescribedExit; readonly timer: Timer }
  | { readonly kind: 'failed'; readonly exit: DescribedExit };

/** Keeps one broker running as a child process. */
export class SupervisedBroker {
  readonly nodeId: number;
  readonly #policy: RestartPolicy;
  #state: State = { kind: 'stopped' };
  #restartCount = 0;

  constructor(private readonly options: SupervisedBrokerOptions) {
    this.nodeId = options.nodeId;
    this.#policy = new RestartPolicy(options.restart);
  }

  get restartCount(): number {
    return this.#restartCount;
  }

  /** The last exit of a broker that is no longer restarted; otherwise undefined. */
  get failure(): DescribedExit | undefined {
    return this.#state.kind === 'failed' ? this.#state.exit : undefined;
  }

  start(): void {
    const obstacle = this.options.startObstacle();
    if (obstacle !== undefined)
      return this.#fail({ exitCode: 1, servedMs: undefined, description: `cannot start (${obstacle})` });
    let child: BrokerChild;
    try {
      child = new BrokerChild(this.options);
    } catch (error) {
      // Out of memory, for example. That must not end the supervisor, and with it the other brokers.
      return this.#restartLater({ exitCode: 1, servedMs: undefined, description: `cannot start (${String(error)})` });
    }
    this.#state = { kind: 'running', child };
    this.options.platform.logger.info('started a broker process', { pid: child.pid });
    void child.exited.then((exit) => {
      if (this.#state.kind !== 'stopped') this.#restartLater(exit);
    });
  }

  /** Forwards SIGHUP to the process, or starts a broker that has failed again. */
  handleHangup(): void {
    const state = this.#state;
    if (state.kind === 'failed') this.#restart();
    else if (state.kind === 'running' && state.child.requests !== undefined) state.child.signal('SIGHUP');
  }

  /** Stops the broker for good. Resolves to its exit if the shutdown was not clean. */
  async stop(onProgress = (): void => undefined): Promise<DescribedExit | undefined> {
    const state = this.#state;
    this.#state = { kind: 'stopped' };
    if (state.kind === 'backoff') state.timer.cancel();
    if (state.kind !== 'running') return undefined;
    const { child } = state;
    const exit = await child.stop(onProgress);
    // A process that was still loading the program has opened no log.
    return exit.exitCode === 0 || child.requests === undefined ? undefined : exit;
  }

  /** Resolves to undefined if the broker has no process, or does not respond in time. */
  async send<Request extends BrokerRequest>(request: Request): Promise<BrokerResponses[Request['type']] | undefined> {
    return this.#state.kind === 'running' ? this.#state.child.requests?.send(request) : undefined;
  }

  async status(): Promise<BrokerStatus> {
    const status = await this.send({ type: 'status' });
    const reason = this.#whyNoResponse();
    return status ?? { whyNotReady: reason, whyNotInSync: reason, isDecommissioned: false };
  }

  #whyNoResponse(): string {
    const state = this.#state;
    switch (state.kind) {
      case 'stopped':
        return 'the broker is not running';
      case 'running':
        return state.child.requests === undefined ? 'the broker is starting' : 'the broker does not respond';
      case 'backoff':
        return `the broker ${state.exit.description} and will be restarted`;
      case 'failed':
        return `the broker ${state.exit.description} and is not restarted`;
    }
  }

  #restartLater(exit: DescribedExit): void {
    const backoffMs = this.#policy.backoffAfter(exit);
    if (backoffMs === undefined) return this.#fail(exit);
    const { logger, timers } = this.options.platform;
    logger.warn('broker exited; restarting it', { reason: exit.description, backoffMs });
    this.#state = { kind: 'backoff', exit, timer: timers.after(backoffMs, () => this.#restart()) };
  }

  #restart(): void {
    this.#restartCount += 1;
    this.start();
  }

  #fail(exit: DescribedExit): void {
    this.#state = { kind: 'failed', exit };
    this.options.platform.logger.error(
      'broker failed and is not restarted; remove the cause, then send SIGHUP to the supervisor',
      {
        reason: exit.description,
      },
    );
    this.options.onFailed();
  }
}
