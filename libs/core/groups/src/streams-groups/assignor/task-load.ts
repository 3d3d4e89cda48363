import { taskKey, TasksEdit, type Partitions, type TaskRole, type Tasks } from '@milena/group-metadata';
import type { Int64 } from '@milena/model';

/** A task: one partition of a subtopology. */
export interface Task {
  readonly subtopologyId: string;
  readonly partition: number;
}

/** A member as the assignor sees it. */
export interface TaskMember {
  readonly memberId: string;
  /** The instance it is a thread of. */
  readonly processId: string;
  /** What it has. */
  readonly before: Tasks;
  /** How far it has restored the stores of tasks, by subtopology. */
  readonly restored: ReadonlyMap<string, ReadonlyMap<number, Int64>>;
}

/** A process: its threads share what it is given. */
interface Process {
  readonly members: TaskMember[];
  readonly tasks: Set<string>;
}

/** What has been given so far, and who has the least of it. */
export class TaskLoad {
  readonly #processes = new Map<string, Process>();
  readonly #given = new Map<string, { count: number; readonly tasks: TasksEdit }>();

  constructor(members: readonly TaskMember[]) {
    for (const member of members) {
      const process = this.#processes.get(member.processId) ?? { members: [], tasks: new Set() };
      process.members.push(member);
      this.#processes.set(member.processId, process);
      this.#given.set(member.memberId, { count: 0, tasks: new TasksEdit() });
    }
  }

  /** Tasks that a member has been given, of all roles. */
  countOf({ memberId }: TaskMember): number {
    return this.#given.get(memberId)?.count ?? 0;
  }

  /** Whether any thread of the member's process has been given the task. */
  isInProcessOf({ processId }: TaskMember, { subtopologyId, partition }: Task): boolean {
    return this.#processes.get(processId)?.tasks.has(taskKey(subtopologyId, partition)) === true;
  }

  /** Gives a task to a member; how many it has then. */
  give(member: TaskMember, role: TaskRole, { subtopologyId, partition }: Task): number {
    const given = this.#given.get(member.memberId);
    if (given === undefined) return 0;
    given.tasks.add(role, subtopologyId, partition);
    given.count += 1;
    this.#processes.get(member.processId)?.tasks.add(taskKey(subtopologyId, partition));
    return given.count;
  }

  /** The member with the fewest tasks in the process that has the fewest for each thread, and not this one yet. */
  leastLoaded(task: Task): TaskMember | undefined {
    const key = taskKey(task.subtopologyId, task.partition);
    let least: Process | undefined;
    for (const process of this.#processes.values()) {
      if (process.tasks.has(key)) continue;
      if (least === undefined || loadOf(process) < loadOf(least)) least = process;
    }
    return least === undefined ? undefined : this.leastOf(least.members);
  }

  /** The one of these members whose process, and then who itself, has been given the least. */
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

/** How many tasks a member may keep of what it had, so that the others get their share. */
export class TaskQuota {
  constructor(
    private tasks: number,
    private members: number,
  ) {}

  get perMember(): number {
    return this.members === 0 ? 0 : Math.ceil(this.tasks / this.members);
  }

  /** A member has that many now; when that is its share, the others share the rest. */
  has(count: number): void {
    if (count !== this.perMember) return;
    this.members -= 1;
    this.tasks -= count;
  }
}
