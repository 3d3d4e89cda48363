import type { EffectiveServerConfig } from '@milena/config-schema';
import { TimeSlicer, Waiters } from '@milena/platform';
import type { Partition } from '@milena/replica-manager';
import { FailureStreak } from '../failure-streak';
import { TaskQueue } from '../task-queue';
import type { AttemptFailure } from './attempts';
import type { BrokerContext } from './leader-context';
import { RemoteLogLeader, type LeaderQueues } from './remote-log-leader';

/** The `RemoteLogLeader`s of a broker: one for each partition that it leads and that is tiered or has a remote log. */
export class RemoteLogLeaders {
  readonly #leaders = new Map<Partition, RemoteLogLeader>();
  readonly #due = new Set<Partition>();
  readonly #queues: LeaderQueues;
  readonly #backoffs = new Waiters();
  #isPolling = false;
  #isClosed = false;

  constructor(
    private readonly context: BrokerContext,
    server: () => EffectiveServerConfig,
  ) {
    this.#queues = {
      uploads: new TaskQueue(
        this.#withBackoff((leader) => leader.upload()),
        () => server().number('remote.log.manager.copier.thread.pool.size'),
      ),
      cleanups: new TaskQueue(
        this.#withBackoff((leader) => leader.cleanUp()),
        () => server().number('remote.log.manager.expiration.thread.pool.size'),
      ),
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
    const isLeader = !this.#isClosed && (role.kind === 'leader' || role.kind === 'restarting');
    const isWanted = isLeader && (settings.tiering !== undefined || tiering.committed !== undefined);
    const known = this.#leaders.get(partition);
    if (known !== undefined && (!isWanted || known.leaderEpoch !== leader.leaderEpoch)) this.removed(partition);
    if (!isWanted) return;
    if (!this.#leaders.has(partition))
      this.#leaders.set(partition, new RemoteLogLeader(this.context, partition, this.#queues));
    this.#due.add(partition);
    if (!this.#isPolling) void this.#pollDue();
  }

  removed(partition: Partition): void {
    this.#leaders.get(partition)?.close();
    this.#leaders.delete(partition);
  }

  close(): void {
    this.#isClosed = true;
    for (const partition of this.#leaders.keys()) this.removed(partition);
    this.#backoffs.wake();
  }

  async #pollDue(): Promise<void> {
    this.#isPolling = true;
    const slicer = new TimeSlicer(this.context.platform);
    await slicer.pause();
    for (const partition of this.#due) {
      this.#due.delete(partition);
      const leader = this.#leaders.get(partition);
      if (leader !== undefined) partition.tiering.rollIfQuiet();
      leader?.poll();
      if (slicer.isDue()) await slicer.pause();
    }
    this.#isPolling = false;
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
