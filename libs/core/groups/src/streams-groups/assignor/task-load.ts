import { taskKey, TasksBuilder, type Partitions, type TaskRole, type Tasks } from '@milena/group-metadata';
import type { Int64 } from '@milena/model';

/** A task: one partition of a subtopology. */
export interface Task {
  readonly subtopologyId: string;
  readonly partition: number;
}

/** A member's input to the task assignor. */
export interface TaskMember {
  readonly memberId: string;
  /** Identifies the application instance that runs this stream thread. */
  readonly processId: string;
  /** The member's current tasks. */
  readonly before: Tasks;
  /** The offsets up to which the member has restored task state, by subtopology and partition. */
  readonly restored: ReadonlyMap<string, ReadonlyMap<number, Int64>>;
}

/** An application instance: its stream threads and the tasks assigned to any of them. */
interface Process {
  readonly members: TaskMember[];
  readonly tasks: Set<string>;
}

/** Tracks the tasks assigned so far, and finds the least loaded member. */
export class TaskLoad {
  readonly #processes = new Map<string, Process>();
  readonly #given = new Map<string, { count: number; readonly tasks: TasksBuilder }>();

  constructor(members: readonly TaskMember[]) {
    for (const member of members) {
      const process = this.#processes.get(member.processId) ?? { members: [], tasks: new Set() };
      process.members.push(member);
      this.#processes.set(member.processId, process);
      this.#given.set(member.memberId, { count: 0, tasks: new TasksBuilder() });
    }
  }

  /** Returns the number of tasks assigned to a member, in all roles. */
  countOf({ memberId }: TaskMember): number {
    return this.#given.get(memberId)?.count ?? 0;
  }

  /** Whether the task is assigned to any thread of the member's process. */
  isInProcessOf({ processId }: TaskMember, { subtopologyId, partition }: Task): boolean {
    return this.#processes.get(processId)?.tasks.has(taskKey(subtopologyId, partition)) === true;
  }

  /** Assigns a task to a member and returns the member's new task count. */
  assign(member: TaskMember, role: TaskRole, { subtopologyId, partition }: Task): number {
    const given = this.#given.get(member.memberId);
    if (given === undefined) return 0;
    given.tasks.add(role, subtopologyId, partition);
    given.count += 1;
    this.#processes.get(member.processId)?.tasks.add(taskKey(subtopologyId, partition));
    return given.count;
  }

  /** Returns the least loaded member of the process with the lowest load per thread that does not have the task yet. */
  leastLoaded(task: Task): TaskMember | undefined {
    const key = taskKey(task.subtopologyId, task.partition);
    let least: Process | undefined;
    for (const process of this.#processes.values()) {
      if (process.tasks.has(key)) continue;
      if (least === undefined || loadOf(process) < loadOf(least)) least = process;
    }
    return least === undefined ? undefined : this.leastOf(least.members);
  }

  /** Returns the least loaded of the given members, comparing their processes first and then the members. */
  leastOf(members: readonly TaskMember[]): TaskMember | undefined {
    const rank = (member: TaskMember): number => {
      const process = this.#processes.get(member.processId);
      return process === undefined ? Infinity : loadOf(process);
    };
    let best: TaskMember | undefined;
    for (const member of members) {
      const byProcess = best === undefined ? -1 : rank(member) - rank(best);
      const isLess =
        byProcess < 0 || (byProcess === 0 && best !== undefined && this.countOf(member) < this.countOf(best));
      if (isLess) best = member;
    }
    return best;
  }

  finish(): ReadonlyMap<string, Tasks> {
    const plain = (held: ReadonlyMap<string, ReadonlyMap<number, number>>): Partitions =>
      new Map([...held].map(([subtopologyId, partitions]) => [subtopologyId, new Set(partitions.keys())]));
    return new Map(
      [...this.#given].map(([memberId, { tasks }]) => {
        const { active, standby, warmup } = tasks.finish();
        return [memberId, { active: plain(active), standby: plain(standby), warmup: plain(warmup) }];
      }),
    );
  }
}

function loadOf({ members, tasks }: Process): number {
  return tasks.size / members.length;
}

/** The number of tasks that a member may keep, so that the other members get a fair share. */
export class TaskQuota {
  constructor(
    private tasks: number,
    private members: number,
  ) {}

  get perMember(): number {
    return this.members === 0 ? 0 : Math.ceil(this.tasks / this.members);
  }

  /**
   * Records a member's new task count. Once it reaches the quota, the quota is recomputed for the remaining members.
   */
  recordCount(count: number): void {
    if (count !== this.perMember) return;
    this.members -= 1;
    this.tasks -= count;
  }
}
