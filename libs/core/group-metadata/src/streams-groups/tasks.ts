import {
  eachPartition,
  hasSamePartitions,
  includesPartition,
  NO_PARTITIONS,
  PartitionsEdit,
  type HeldPartitions,
  type Partitions,
} from '../consumer-groups/partitions';

/**
 * What a member does with a task. active: it processes. standby: it keeps a copy of the stores. warmup: it makes one, so that it can take
 * the task over; Kafka 4.4 gives none of these, and neither do we.
 */
export type TaskRole = 'active' | 'standby' | 'warmup';

/** Every role. */
export const TASK_ROLES: readonly TaskRole[] = ['active', 'standby', 'warmup'];

/** Tasks by role: partitions by subtopology, of which a task is one. */
export type Tasks = Readonly<Record<TaskRole, Partitions>>;
/** Tasks that a member has; the active ones each with the group's epoch in which it was given, the others with 0. */
export type HeldTasks = Readonly<Record<TaskRole, HeldPartitions>>;
type AnyTasks = Tasks | HeldTasks;

/** No tasks. */
export const NO_TASKS: Tasks & HeldTasks = { active: NO_PARTITIONS, standby: NO_PARTITIONS, warmup: NO_PARTITIONS };

/** Each task with its role. */
export function* eachTask(
  tasks: AnyTasks,
): Iterable<readonly [role: TaskRole, subtopologyId: string, partition: number]> {
  for (const role of TASK_ROLES) for (const task of eachPartition(tasks[role])) yield [role, ...task];
}

/** Whether a task is among them in that role. */
export function includesTask(tasks: AnyTasks, role: TaskRole, subtopologyId: string, partition: number): boolean {
  return includesPartition(tasks[role], subtopologyId, partition);
}

/** Whether there are any. */
export function isNoTask(tasks: AnyTasks): boolean {
  return TASK_ROLES.every((role) => tasks[role].size === 0);
}

/** Whether both have the same tasks in the same roles. */
export function hasSameTasks(left: AnyTasks, right: AnyTasks): boolean {
  return TASK_ROLES.every((role) => hasSamePartitions(left[role], right[role]));
}

/** Whether all tasks of `part` are in `whole`, in the same roles. */
export function areTasksWithin(part: AnyTasks, whole: AnyTasks): boolean {
  for (const task of eachTask(part)) if (!includesTask(whole, ...task)) return false;
  return true;
}

/** Whether any task of `some` is in `others`, in the same role. */
export function haveTaskInCommon(some: AnyTasks, others: AnyTasks): boolean {
  for (const task of eachTask(some)) if (includesTask(others, ...task)) return true;
  return false;
}

/** Tasks without what is known of them. */
export function tasksOf(held: HeldTasks): Tasks {
  const plain = (partitions: HeldPartitions): Partitions =>
    new Map([...partitions].map(([subtopologyId, ofTopology]) => [subtopologyId, new Set(ofTopology.keys())]));
  return { active: plain(held.active), standby: plain(held.standby), warmup: plain(held.warmup) };
}

/** Gathers tasks. */
export class TasksEdit {
  readonly #parts = {
    active: new PartitionsEdit<number>(),
    standby: new PartitionsEdit<number>(),
    warmup: new PartitionsEdit<number>(),
  };

  /** `since` counts for active tasks only. */
  add(role: TaskRole, subtopologyId: string, partition: number, since = 0): void {
    this.#parts[role].set(subtopologyId, partition, role === 'active' ? since : 0);
  }

  finish(): HeldTasks {
    const { active, standby, warmup } = this.#parts;
    return { active: active.finish(), standby: standby.finish(), warmup: warmup.finish() };
  }
}
