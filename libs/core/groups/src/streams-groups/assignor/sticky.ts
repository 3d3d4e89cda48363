import { eachTask, taskKey, type Tasks } from '@milena/group-metadata';
import type { Int64 } from '@milena/model';
import type { ConfiguredSubtopology } from '../configured-topology';
import { TaskLoad, TaskQuota, type Task, type TaskMember } from './task-load';

/** What tasks are shared by. */
export interface TaskAssignorInput {
  /** In an order that stays the same from one assignment to the next. */
  readonly members: readonly TaskMember[];
  /** By id. */
  readonly subtopologies: ReadonlyMap<string, ConfiguredSubtopology>;
  /** Copies wanted of every store, beside the active task's. */
  readonly standbyReplicas: number;
}

/**
 * Kafka's `sticky` assignor: every task is active with one member. It stays where it was, else goes to where its stores have been
 * restored, as long as nobody gets more than a fair share, and else to the instance that has the least for each of its threads. Copies of
 * stores go to other instances in the same way, as many as there are instances for.
 */
export function stickyAssignment(input: TaskAssignorInput): ReadonlyMap<string, Tasks> {
  const { members, subtopologies, standbyReplicas } = input;
  const all = [...subtopologies].flatMap(([subtopologyId, { taskCount }]) =>
    Array.from({ length: taskCount }, (_, partition) => ({ subtopologyId, partition })),
  );
  const stateful = all.filter(({ subtopologyId }) => subtopologies.get(subtopologyId)?.isStateful === true);
  const sharing: Sharing = {
    load: new TaskLoad(members),
    before: holdersBefore(members),
    actives: new TaskQuota(all.length, members.length),
    everything: new TaskQuota(all.length + stateful.length * standbyReplicas, members.length),
  };
  shareActive(sharing, all.sort(byPartition));
  if (standbyReplicas > 0) shareStandby(sharing, stateful.sort(byPartition).reverse(), standbyReplicas);
  return sharing.load.finish();
}

interface Sharing {
  readonly load: TaskLoad;
  readonly before: ReadonlyMap<string, Holders>;
  readonly actives: TaskQuota;
  readonly everything: TaskQuota;
}

/** Who had a task. */
interface Holders {
  active?: TaskMember;
  /** Those with stores of it, the ones that kept copies first, and then by how far they have restored them. */
  copies: { readonly member: TaskMember; readonly isStandby: boolean; readonly restored: Int64 }[];
}

function holdersBefore(members: readonly TaskMember[]): ReadonlyMap<string, Holders> {
  const holders = new Map<string, Holders>();
  const of = (subtopologyId: string, partition: number): Holders => {
    const key = taskKey(subtopologyId, partition);
    const known = holders.get(key) ?? { copies: [] };
    holders.set(key, known);
    return known;
  };
  for (const member of members) {
    for (const [role, subtopologyId, partition] of eachTask(member.before)) {
      const restored = member.restored.get(subtopologyId)?.get(partition) ?? 0;
      if (role === 'active') of(subtopologyId, partition).active = member;
      else if (role === 'standby') of(subtopologyId, partition).copies.push({ member, isStandby: true, restored });
    }
    for (const [subtopologyId, partitions] of member.restored) {
      for (const [partition, restored] of partitions) {
        const isStandby = member.before.standby.get(subtopologyId)?.has(partition) === true;
        if (!isStandby) of(subtopologyId, partition).copies.push({ member, isStandby, restored });
      }
    }
  }
  for (const { copies } of holders.values()) {
    copies.sort(
      (left, right) =>
        Number(right.isStandby) - Number(left.isStandby) || Number(right.restored) - Number(left.restored),
    );
  }
  return holders;
}

function shareActive({ load, before, actives, everything }: Sharing, tasks: readonly Task[]): void {
  const give = (member: TaskMember | undefined, task: Task, isFair: boolean): boolean => {
    if (member === undefined || (isFair && load.countOf(member) >= actives.perMember)) return false;
    const count = load.give(member, 'active', task);
    actives.has(count);
    everything.has(count);
    return true;
  };
  const holders = ({ subtopologyId, partition }: Task): Holders | undefined =>
    before.get(taskKey(subtopologyId, partition));
  const moved = tasks.filter((task) => !give(holders(task)?.active, task, true));
  const unknown = moved.filter((task) => {
    const copies = holders(task)?.copies.map(({ member }) => member) ?? [];
    return !give(load.leastOf(copies), task, true);
  });
  for (const task of unknown.sort(bySubtopology)) give(load.leastLoaded(task), task, false);
}

function shareStandby({ load, before, everything }: Sharing, tasks: readonly Task[], replicas: number): void {
  const hasRoom = (member: TaskMember, task: Task): boolean =>
    !load.isInProcessOf(member, task) && load.countOf(member) < everything.perMember;
  const left: Task[] = [];
  for (const task of tasks) {
    const { active, copies = [] } = before.get(taskKey(task.subtopologyId, task.partition)) ?? {};
    for (let replica = 0; replica < replicas; replica += 1) {
      const candidates = copies.map(({ member }) => member).filter((member) => hasRoom(member, task));
      const member = active !== undefined && hasRoom(active, task) ? active : load.leastOf(candidates);
      if (member === undefined) left.push(task);
      else everything.has(load.give(member, 'standby', task));
    }
  }
  for (const task of left.sort(bySubtopology).reverse()) {
    const member = load.leastLoaded(task);
    if (member !== undefined) everything.has(load.give(member, 'standby', task));
  }
}

function byPartition(left: Task, right: Task): number {
  return left.partition - right.partition || (left.subtopologyId < right.subtopologyId ? -1 : 1);
}

function bySubtopology(left: Task, right: Task): number {
  if (left.subtopologyId === right.subtopologyId) return left.partition - right.partition;
  return left.subtopologyId < right.subtopologyId ? -1 : 1;
}
