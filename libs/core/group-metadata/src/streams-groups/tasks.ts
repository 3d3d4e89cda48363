import {
  eachPartition,
  hasSamePartitions,
  includesPartition,
  NO_PARTITIONS,
  PartitionsBuilder,
  type OwnedPartitions,
  type Partitions,
} from '../consumer-groups/partitions';

/**
 * The role in which a member holds a task.
 * - active: it processes the task.
 * - standby: it maintains a replica of the task's state stores.
 * - warmup: it restores the stores in order to take the task over. Neither Kafka 4.4 nor Milena assigns these.
 */
export type TaskRole = 'active' | 'standby' | 'warmup';

const TASK_ROLES: readonly TaskRole[] = ['active', 'standby', 'warmup'];

/** Tasks by role. A task is one partition of one subtopology. */
export type Tasks = Readonly<Record<TaskRole, Partitions>>;
/** Tasks that a member owns. Active tasks carry the epoch in which they were assigned, the others 0. */
export type OwnedTasks = Readonly<Record<TaskRole, OwnedPartitions>>;
type AnyTasks = Tasks | OwnedTasks;

/** No tasks. */
export const NO_TASKS: Tasks & OwnedTasks = { active: NO_PARTITIONS, standby: NO_PARTITIONS, warmup: NO_PARTITIONS };

/** Iterates over all tasks with their roles. */
export function* eachTask(
  tasks: AnyTasks,
): Iterable<readonly [role: TaskRole, subtopologyId: string, partition: number]> {
  for (const role of TASK_ROLES) for (const task of eachPartition(tasks[role])) yield [role, ...task];
}

function includesTask(tasks: AnyTasks, role: TaskRole, subtopologyId: string, partition: number): boolean {
  return includesPartition(tasks[role], subtopologyId, partition);
}

/** Whether there are no tasks in any role. */
export function hasNoTasks(tasks: AnyTasks): boolean {
  return TASK_ROLES.every((role) => tasks[role].size === 0);
}

/** Whether two assignments contain the same tasks in the same roles. */
export function hasSameTasks(left: AnyTasks, right: AnyTasks): boolean {
  return TASK_ROLES.every((role) => hasSamePartitions(left[role], right[role]));
}

/** Whether all tasks of `part` are in `superset`, in the same roles. */
export function areTasksWithin(part: AnyTasks, superset: AnyTasks): boolean {
  for (const task of eachTask(part)) if (!includesTask(superset, ...task)) return false;
  return true;
}

/** Whether any task of `some` is in `others`, in the same role. */
export function haveTaskInCommon(some: AnyTasks, others: AnyTasks): boolean {
  for (const task of eachTask(some)) if (includesTask(others, ...task)) return true;
  return false;
}

/** Returns the tasks without their assignment epochs. */
export function tasksOf(held: OwnedTasks): Tasks {
  const plain = (partitions: OwnedPartitions): Partitions =>
    new Map([...partitions].map(([subtopologyId, ofTopology]) => [subtopologyId, new Set(ofTopology.keys())]));
  return { active: plain(held.active), standby: plain(held.standby), warmup: plain(held.warmup) };
}

/** Builds a `OwnedTasks` value. */
export class TasksBuilder {
  readonly #parts = {
    active: new PartitionsBuilder<number>(),
    standby: new PartitionsBuilder<number>(),
    warmup: new PartitionsBuilder<number>(),
  };

  /** Adds a task. `since` is its assignment epoch, which is stored for active tasks only. */
  add(role: TaskRole, subtopologyId: string, partition: number, since = 0): void {
    this.#parts[role].set(subtopologyId, partition, role === 'active' ? since : 0);
  }

  finish(): OwnedTasks {
    const { active, standby, warmup } = this.#parts;
    return { active: active.finish(), standby: standby.finish(), warmup: warmup.finish() };
  }
}
