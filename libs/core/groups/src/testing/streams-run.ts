import { eachTask, NO_TASKS, type Tasks } from '@milena/group-metadata';
import type { ErrorName } from '@milena/model';
import type { Random } from '@milena/platform';
import type { StreamsHeartbeatRequest, StreamsHeartbeatResponse } from '../streams-groups/streams-heartbeat';
import { STREAMS_TIMES, topicsView } from './fixtures';
import { applicationOf } from './streams-application';
import { FaultInjectingCoordinator } from './fault-injecting-coordinator';

const GROUP = 'g';
/** A thread that gets no response for this long drops its tasks, before the coordinator reassigns them. */
const GIVES_UP_MS = STREAMS_TIMES.sessionTimeoutMs - 1_000;
/** Three stateless tasks and four stateful ones. */
const APPLICATION = applicationOf(['0<lines>*words', '1<*words<colours!total']);
const TASKS = 7;

/** The state of a simulated stream thread. */
interface Thread {
  readonly memberId: string;
  readonly processId: string;
  readonly instanceId?: string;
  epoch: number;
  has: Tasks;
  /** Whether its next heartbeat must report its tasks. */
  hasChanges: boolean;
  isWaiting: boolean;
  respondedMs: number;
}

/**
 * A randomized test of one streams group with two processes of two threads that behave like the Java client. The
 * coordinator can fail over at any time and lose any suffix of its uncommitted writes. Checks that no task is active on
 * two threads or held by two threads of one process, and that once faults stop, tasks are assigned evenly, have their
 * standbys in the other process and stay put.
 */
export class StreamsRun {
  readonly violations: string[] = [];
  readonly marks = new Set<string>();
  readonly #threads: readonly Thread[];
  readonly #tried: FaultInjectingCoordinator;
  #counts = new Map([
    ['lines', 3],
    ['colours', 4],
  ]);
  #topics = topicsView(this.#counts, 1);
  #copies = 1;

  constructor(private readonly random: Random) {
    this.#threads = ['a1', 'a2', 'b1', 'b2'].map((memberId, index) => ({
      memberId,
      processId: memberId.slice(0, 1),
      ...(index === 3 ? { instanceId: 'static' } : {}),
      epoch: 0,
      has: NO_TASKS,
      hasChanges: true,
      isWaiting: false,
      respondedMs: 0,
    }));
    const times = () => ({ ...STREAMS_TIMES, standbyReplicas: this.#copies, initialRebalanceDelayMs: 500 });
    this.#tried = new FaultInjectingCoordinator(random, () => this.#topics, times);
  }

  step(): void {
    const thread = this.#threads[this.random.below(this.#threads.length)];
    const dice = this.random.below(100);
    if (thread === undefined) return;
    if (dice < 55) this.#beat(thread);
    else if (dice < 75) this.#tried.commitSome();
    else if (dice < 90) this.#pass(this.random.below(1_000));
    else if (dice < 91) this.#fallSilent();
    else if (dice < 94) this.#leave(thread);
    else if (dice < 95) this.#copies = this.random.below(2);
    else if (dice < 97) this.#stop(thread);
    else this.#failover();
  }

  /** Stops injecting faults, then checks that the assignment becomes complete, balanced and stable. */
  finish(): void {
    this.#copies = 1;
    for (const thread of this.#threads) thread.hasChanges = true;
    for (let round = 0; round < 300; round += 1) this.#runRound();
    const { state } = this.#tried.groups.describeStreamsGroup(GROUP, this.#tried.committed);
    if (state !== 'Stable') this.violations.push(`the group is ${state} at the end`);
    const active = this.#threads.map(({ has }) => [...eachTask({ ...has, standby: new Map() })].length);
    const total = active.reduce((sum, count) => sum + count, 0);
    if (total !== TASKS) this.violations.push(`${total} of ${TASKS} tasks are processed at the end`);
    if (Math.max(...active) - Math.min(...active) > 1) this.violations.push(`shared unevenly: ${active.join()}`);
    const copies = this.#threads.reduce((sum, { has }) => sum + [...eachTask(has)].length, 0) - total;
    if (copies !== 4) this.violations.push(`there are ${copies} copies at the end`);
    const before = this.#threads.map(({ has }) => has);
    for (let round = 0; round < 20; round += 1) this.#runRound();
    if (this.#threads.some(({ has }, index) => has !== before[index])) this.violations.push('tasks still move');
  }

  #runRound(): void {
    for (const thread of this.#threads) this.#beat(thread);
    for (let count = 0; count < 5; count += 1) this.#tried.commitSome();
    this.#pass(100);
  }

  #beat(thread: Thread): void {
    if (thread.isWaiting) return;
    const { epoch, hasChanges, has, processId } = thread;
    const joins = { rebalanceTimeoutMs: 8_000, topology: APPLICATION, processId, owned: NO_TASKS };
    const text = epoch === 0 ? joins : hasChanges ? { owned: has } : {};
    thread.isWaiting = true;
    thread.hasChanges = false;
    this.#tried.groups.streamsHeartbeat(this.#request(thread, text), this.#tried.now, (response) => {
      thread.isWaiting = false;
      this.#onResponse(thread, response);
    });
  }

  #request({ memberId, epoch, instanceId }: Thread, text: Partial<StreamsHeartbeatRequest>): StreamsHeartbeatRequest {
    return {
      groupId: GROUP,
      memberId,
      memberEpoch: epoch,
      endpointEpoch: 0,
      clientId: memberId,
      clientHost: '/',
      shutsDown: false,
      knowsClientTagStatus: true,
      ...(instanceId === undefined ? {} : { instanceId }),
      ...text,
    };
  }

  #onResponse(thread: Thread, { error, memberEpoch, assigned, missingTopics }: StreamsHeartbeatResponse): void {
    if (error !== 'NONE') return this.#onError(thread, error);
    for (const { name, partitions } of missingTopics) this.#counts.set(name, partitions);
    if (missingTopics.length > 0) this.#topics = topicsView(this.#counts, this.#topics.version + 1);
    thread.respondedMs = this.#tried.nowMs;
    thread.epoch = memberEpoch;
    if (assigned === undefined) return;
    const shown = (tasks: Tasks): string =>
      [...eachTask(tasks)]
        .map((task) => task.join())
        .sort()
        .join(' ');
    thread.hasChanges = shown(assigned) !== shown(thread.has);
    if (thread.hasChanges) thread.has = assigned;
    this.#checkTasks();
  }

  #onError(thread: Thread, error: ErrorName): void {
    this.marks.add(error);
    // The thread does not know what the coordinator received, so it reports its tasks again.
    if (error === 'NOT_COORDINATOR' || error === 'COORDINATOR_NOT_AVAILABLE') thread.hasChanges = true;
    else this.#stop(thread);
  }

  #checkTasks(): void {
    const seen = new Map<string, string>();
    const note = (key: string, memberId: string): void => {
      const other = seen.get(key);
      if (other !== undefined) this.violations.push(`${key} is with ${other} and ${memberId}`);
      seen.set(key, memberId);
    };
    for (const { memberId, processId, has } of this.#threads) {
      for (const [role, ...task] of eachTask(has)) {
        if (role === 'active') note(`active ${task.join()}`, memberId);
        note(`${processId} ${task.join()}`, memberId);
      }
    }
  }

  /** Drops the thread's tasks. It rejoins with its next heartbeat. */
  #stop(thread: Thread): void {
    if (thread.isWaiting) return;
    thread.epoch = 0;
    thread.has = NO_TASKS;
    thread.hasChanges = true;
  }

  #leave(thread: Thread): void {
    if (thread.isWaiting || thread.epoch === 0) return;
    const isAway = thread.instanceId !== undefined && this.random.below(2) === 0;
    const leaving = this.#request(thread, { memberEpoch: isAway ? -2 : -1 });
    this.#stop(thread);
    this.#tried.groups.streamsHeartbeat(leaving, this.#tried.now, ({ error }) => this.marks.add(`left ${error}`));
  }

  /**
   * Silences all threads for longer than the session timeout. Writes never take that long, so they are committed first.
   */
  #fallSilent(): void {
    this.#tried.commitAll();
    this.#pass(STREAMS_TIMES.sessionTimeoutMs + 1_000);
  }

  #pass(ms: number): void {
    this.#tried.nowMs += ms;
    for (const thread of this.#threads) {
      const isSilent = this.#tried.nowMs - thread.respondedMs > GIVES_UP_MS;
      if (isSilent && [...eachTask(thread.has)].length > 0) this.#stop(thread);
    }
    this.#tried.advance();
  }

  #failover(): void {
    const { state } = this.#tried.groups.describeStreamsGroup(GROUP, this.#tried.latest);
    this.marks.add(`failover while ${state}`);
    this.#tried.failover();
  }
}
