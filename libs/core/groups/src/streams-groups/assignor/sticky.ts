import { eachTask, taskKey, type Tasks } from '@milena/group-metadata';
import type { Int64 } from '@milena/model';
import type { ConfiguredSubtopology } from '../configured-topology';
import { TaskLoad, TaskQuota, type Task, type TaskMember } from './task-load';

export interface TaskAssignorInput {
  /** The members, in an order that is stable across assignments. */
  readonly members: readonly TaskMember[];
  readonly subtopologies: ReadonlyMap<string, ConfiguredSubtopology>;
  /** The number of standby replicas wanted for each stateful task. */
  readonly standbyReplicas: number;
}

/**
 * Kafka's `sticky` task assignor. Each task is active on exactly one member: its previous owner, or else a member that
 * has restored its state, in both cases only up to the member's quota; or else the instance with the lowest load per
 * thread. Standby tasks go to other instances by the same rules, as far as there are instances.
 */
export function stickyAssignment(input: TaskAssignorInput): ReadonlyMap<string, Tasks> {
  const { members, subtopologies, standbyReplicas } = input;
  const all = [...subtopologies].flatMap(([subtopologyId, { taskCount }]) =>
    Array.from({ length: taskCount }, (_, partition) => ({ subtopologyId, partition })),
  );
  const stateful = all.filter(({ subtopologyId }) => subtopologies.get(subtopologyId)?.isStateful === true);
  const sharing: AssignorState = {
    load: new TaskLoad(members),
    before: holdersBefore(members),
    actives: new TaskQuota(all.length, members.length),
    everything: new TaskQuota(all.length + stateful.length * standbyReplicas, members.length),
  };
  assignActive(sharing, all.sort(byPartition));
  if (standbyReplicas > 0) assignStandby(sharing, stateful.sort(byPartition).reverse(), standbyReplicas);
  return sharing.load.finish();
}

interface AssignorState {
  readonly load: TaskLoad;
  readonly before: ReadonlyMap<string, Holders>;
  readonly actives: TaskQuota;
  readonly everything: TaskQuota;
}

/** The previous owners of a task. */
interface Holders {
  active?: TaskMember;
  /** Members that have state for the task: former standbys first, then by restored offset, highest first. */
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

function assignActive({ load, before, actives, everything }: AssignorState, tasks: readonly Task[]): void {
  const give = (member: TaskMember | undefined, task: Task, isFair: boolean): boolean => {
    if (member === undefined || (isFair && load.countOf(member) >= actives.perMember)) return false;
    const count = load.assign(member, 'active', task);
    actives.recordCount(count);
    everything.recordCount(count);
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

function assignStandby({ load, before, everything }: AssignorState, tasks: readonly Task[], replicas: number): void {
  const hasCapacity = (member: TaskMember, task: Task): boolean =>
    !load.isInProcessOf(member, task) && load.countOf(member) < everything.perMember;
  const left: Task[] = [];
  for (const task of tasks) {
    const { active, copies = [] } = before.get(taskKey(task.subtopologyId, task.partition)) ?? {};
    for (let replica = 0; replica < replicas; replica += 1) {
      const candidates = copies.map(({ member }) => member).filter((member) => hasCapacity(member, task));
      const member = active !== undefined && hasCapacity(active, task) ? active : load.leastOf(candidates);
      if (member === undefined) left.push(task);
      else everything.recordCount(load.assign(member, 'standby', task));
    }
  }
  for (const task of left.sort(bySubtopology).reverse()) {
    const member = load.leastLoaded(task);
    if (member !== undefined) everything.recordCount(load.assign(member, 'standby', task));
  }
}

function byPartition(left: Task, right: Task): number {
  return left.partition - right.partition || (left.subtopologyId < right.subtopologyId ? -1 : 1);
}

function bySubtopology(left: Task, right: Task): number {
  if (left.subtopologyId === right.subtopologyId) return left.partition - right.partition;
  return left.subtopologyId < right.subtopologyId ? -1 : 1;
}
