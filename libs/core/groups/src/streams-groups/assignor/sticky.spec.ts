import { eachTask, NO_TASKS, type Tasks } from '@milena/group-metadata';
import { stickyAssignment, type TaskAssignorInput } from './sticky';
import type { TaskMember } from './task-load';

const NOTHING_RESTORED = new Map<string, never>();
const subtopologies = (taskCount: number, isStateful: boolean) =>
  new Map([['0', { taskCount, isStateful, sources: ['t'] }]]);

function member(memberId: string, before: Tasks = NO_TASKS): TaskMember {
  return { memberId, processId: memberId.slice(0, 1), before, restored: NOTHING_RESTORED };
}

function assigned(input: TaskAssignorInput): Record<string, string> {
  const shown = [...stickyAssignment(input)].map(([memberId, tasks]) => {
    const names = [...eachTask(tasks)].map(([role, , partition]) =>
      role === 'active' ? `${partition}` : `(${partition})`,
    );
    return [memberId, names.join(' ')] as const;
  });
  return Object.fromEntries(shown);
}

describe('the sticky assignor', () => {
  it('gives a process with more threads more tasks', () => {
    const members = ['a1', 'a2', 'b1'].map((name) => member(name));
    const shared = assigned({ members, subtopologies: subtopologies(6, false), standbyReplicas: 0 });
    expect(Object.values(shared).map((names) => names.split(' ').length)).toEqual([2, 2, 2]);
  });

  it('moves no more tasks than a new member needs', () => {
    const before = { ...NO_TASKS, active: new Map([['0', new Set([0, 1, 2, 3])]]) };
    const members = [member('a1', before), member('b1')];
    const shared = assigned({ members, subtopologies: subtopologies(4, true), standbyReplicas: 0 });
    expect(shared).toEqual({ a1: '0 1', b1: '2 3' });
  });

  it('assigns a task to the member with the highest restored offset', () => {
    const restored = (offset: number) => new Map([['0', new Map([[0, offset]])]]);
    const members = [
      { ...member('a1'), restored: restored(5) },
      { ...member('b1'), restored: restored(9) },
      member('c1'),
    ];
    const shared = assigned({ members, subtopologies: subtopologies(1, true), standbyReplicas: 0 });
    expect(shared).toEqual({ a1: '', b1: '0', c1: '' });
  });

  it('places standbys in other processes, at most one per process', () => {
    const members = ['a1', 'a2', 'b1'].map((name) => member(name));
    const shared = assigned({ members, subtopologies: subtopologies(2, true), standbyReplicas: 5 });
    const copies = Object.values(shared).join(' ').match(/\(/g);
    expect(copies).toHaveLength(2);
    for (const names of Object.values(shared))
      expect(new Set(names.match(/\d/g)).size).toBe(names.match(/\d/g)?.length ?? 0);
  });
});
