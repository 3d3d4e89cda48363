import {
  eachTask,
  hasSameTasks,
  haveTaskInCommon,
  hasNoTasks,
  INITIAL_STREAMS_ASSIGNMENT,
  NO_TASKS,
  taskKey,
  TasksBuilder,
  type StreamsGroup,
  type StreamsCurrentAssignment,
  type TaskRole,
  type Tasks,
} from '@milena/group-metadata';
import { inEpoch } from '../consumer-groups/reconcile';

/** A member's task, with the epoch in which it was assigned. */
type OwnedTask = readonly [role: TaskRole, subtopologyId: string, partition: number, since: number];

/**
 * Computes a streams member's next step towards its target assignment. The member first revokes tasks in its old epoch.
 * Once it confirms that, it moves to the assignment epoch and receives the tasks that are free. A standby that is being
 * promoted stays a standby until then; a demoted active task becomes a standby at once. Returns the current assignment
 * unchanged if there is nothing to do.
 */
export function reconcileTasks(
  group: StreamsGroup,
  memberId: string,
  owned: Tasks | undefined,
): StreamsCurrentAssignment {
  const position = group.positions.get(memberId) ?? INITIAL_STREAMS_ASSIGNMENT;
  const { state, epoch, revoking } = position;
  const stillHas = (tasks: StreamsCurrentAssignment['revoking']): boolean =>
    !hasNoTasks(tasks) && (owned === undefined || haveTaskInCommon(owned, tasks));
  const hasFollowed = state === 'stable' && epoch === group.assignmentEpoch;
  if (hasFollowed || (state === 'unrevoked' && stillHas(revoking))) return position;
  const target = group.targets.get(memberId) ?? NO_TASKS;
  const { retained, unwanted } = splitByTarget(position, target);
  if (stillHas(unwanted)) {
    return {
      ...inEpoch(position, epoch),
      state: 'unrevoked',
      assigned: buildTasks(retained.values()),
      revoking: unwanted,
    };
  }
  let awaitsOthers = false;
  for (const [role, ...task] of eachTask(target)) {
    const key = taskKey(...task);
    if (retained.get(key)?.[0] === role) continue;
    if (isFree(group, { key, role, memberId })) retained.set(key, [role, ...task, group.assignmentEpoch]);
    else awaitsOthers = true;
  }
  const next = awaitsOthers ? 'unreleased' : 'stable';
  const now = buildTasks(retained.values());
  if (next === state && epoch === group.assignmentEpoch && hasSameTasks(now, position.assigned)) return position;
  return { ...inEpoch(position, group.assignmentEpoch), state: next, assigned: now, revoking: NO_TASKS };
}

/** Splits a member's tasks into those it keeps and those it must revoke. */
function splitByTarget({ assigned }: StreamsCurrentAssignment, target: Tasks) {
  const wanted = new Map([...eachTask(target)].map(([role, ...task]) => [taskKey(...task), role]));
  const retained = new Map<string, OwnedTask>();
  const unwanted: OwnedTask[] = [];
  for (const [role, ...task] of eachTask(assigned)) {
    const [subtopologyId, partition] = task;
    const since = assigned[role].get(subtopologyId)?.get(partition) ?? 0;
    const next = wanted.get(taskKey(...task));
    const stopsProcessing = role === 'active' && next !== 'active';
    if (next === undefined || stopsProcessing) unwanted.push([role, ...task, since]);
    if (next !== undefined) retained.set(taskKey(...task), [next === 'active' ? role : next, ...task, since]);
  }
  return { retained, unwanted: buildTasks(unwanted) };
}

function buildTasks(held: Iterable<OwnedTask>): StreamsCurrentAssignment['assigned'] {
  const tasks = new TasksBuilder();
  for (const task of held) tasks.add(...task);
  return tasks.finish();
}

/**
 * Whether a member can take a task. A task has one active owner, and at most one owner per process, whose threads share
 * a state directory.
 */
function isFree(
  { holders, members }: StreamsGroup,
  { key, role, memberId }: { readonly key: string; readonly role: TaskRole; readonly memberId: string },
): boolean {
  const processId = members.get(memberId)?.processId;
  for (const [holder, as] of holders.get(key) ?? []) {
    if (holder === memberId) continue;
    if (role === 'active' && as === 'active') return false;
    if (members.get(holder)?.processId === processId) return false;
  }
  return true;
}
