import { BackgroundTask, ConcurrencyLimiter, TimeSlicer, Waiters } from '@milena/platform';
import type { Partition } from '@milena/replica-manager';
import { FailureStreak } from '../failure-streak';
import type { AttemptFailure } from './attempts';
import type { BrokerContext } from './leader-context';
import { RemoteLogLeader, type LeaderQueues } from './remote-log-leader';

/** The `RemoteLogLeader`s of a broker: one for each partition that it leads and that is tiered or has a remote log. */
export class RemoteLogLeaders {
  readonly #leaders = new Map<Partition, RemoteLogLeader>();
  readonly #due = new Set<Partition>();
  readonly #queues: LeaderQueues;
  readonly #backoffs = new Waiters();
  /** The partitions whose leadership this broker is handing over, or has handed over, because of a gap. */
  readonly #resigned = new WeakSet<Partition>();
  readonly #poller: BackgroundTask;

  constructor(private readonly context: BrokerContext) {
    const { platform, server } = context;
    this.#poller = new BackgroundTask(platform, { name: 'remote-log-poll', run: () => this.#pollDue() });
    this.#queues = {
      uploads: {
        limiter: new ConcurrencyLimiter(() => server().number('remote.log.manager.copier.thread.pool.size')),
        run: this.#withBackoff((leader) => leader.upload()),
      },
      cleanups: {
        limiter: new ConcurrencyLimiter(() => server().number('remote.log.manager.expiration.thread.pool.size')),
        run: this.#withBackoff((leader) => leader.cleanUp()),
      },
    };
  }

  all(): Iterable<RemoteLogLeader> {
    return this.#leaders.values();
  }

  of(partition: Partition): RemoteLogLeader | undefined {
    return this.#leaders.get(partition);
  }

  /** Ends or begins the leadership of a partition at once, and looks for its work later, outside the caller's operation. */
  changed(partition: Partition): void {
    const { role, settings, tiering, leader } = partition;
    const isLeader = !this.#poller.isClosed && (role === 'leader' || role === 'restarting');
    const isWanted = isLeader && (settings.tiering !== undefined || tiering.committed !== undefined);
    const known = this.#leaders.get(partition);
    if (known !== undefined && (!isWanted || known.leaderEpoch !== leader.leaderEpoch)) this.removed(partition);
    if (!isWanted) return;
    if (role === 'leader' && tiering.remoteLog !== undefined && tiering.hasGap) void this.#resignOnce(partition);
    if (!this.#leaders.has(partition))
      this.#leaders.set(partition, new RemoteLogLeader(this.context, partition, this.#queues));
    this.#due.add(partition);
    this.#poller.trigger();
  }

  removed(partition: Partition): void {
    this.#leaders.get(partition)?.close();
    this.#leaders.delete(partition);
  }

  close(): void {
    this.#poller.close();
    for (const partition of this.#leaders.keys()) this.removed(partition);
    this.#backoffs.wake();
  }

  /** Another replica may have the records that this one lacks. If none has, they must not pass the leadership around. */
  async #resignOnce(partition: Partition): Promise<void> {
    if (this.#resigned.has(partition)) return;
    this.#resigned.add(partition);
    await Promise.resolve();
    if (!(await this.context.resign(partition))) this.#resigned.delete(partition);
  }

  async #pollDue(): Promise<void> {
    const slicer = new TimeSlicer(this.context.platform);
    for (const partition of this.#due) {
      this.#due.delete(partition);
      const leader = this.#leaders.get(partition);
      if (leader !== undefined) partition.tiering.rollIfQuiet();
      leader?.poll();
      if (slicer.isDue()) await slicer.pause();
    }
  }

  /**
   * Makes a task that the store has failed keep its place among the running ones for a backoff. A failing store then
   * gets a few requests per backoff, however many partitions wait, and one failing partition blocks only one place.
   */
  #withBackoff(
    task: (leader: RemoteLogLeader) => Promise<AttemptFailure | undefined>,
  ): (leader: RemoteLogLeader) => Promise<void> {
    const { platform, taskIntervalMs } = this.context;
    const failures = new FailureStreak(platform);
    return async (leader) => {
      const failure = await task(leader);
      if (failure === undefined) return failures.succeeded();
      if (!failure.reason.startsWith('store-') || this.#leaders.get(leader.partition) !== leader) return;
      failures.failed(failure.message);
      await this.#backoffs.wait(platform.timers, failures.backoffMs(taskIntervalMs));
    };
  }
}
