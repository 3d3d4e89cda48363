import fc from 'fast-check';
import { completedReassignment, isReassigning, reassignmentTo, targetReplicas, without } from './reassignment';

const brokerIds = fc.uniqueArray(fc.integer({ min: 1, max: 7 }), { minLength: 1, maxLength: 4 });
const settled = (replicas: readonly number[]) => ({ replicas, addingReplicas: [], removingReplicas: [] });

describe('reassignment', () => {
  it('leads to the target replicas in their order, and can be cancelled', () => {
    fc.assert(
      fc.property(brokerIds, brokerIds, brokerIds, (original, first, second) => {
        const once = reassignmentTo(settled(original), first);
        const twice = reassignmentTo(once, second);
        for (const [assignment, target] of [
          [once, first],
          [twice, second],
        ] as const) {
          expect(targetReplicas(assignment)).toEqual(target);
          const back = without(assignment.replicas, assignment.addingReplicas);
          expect([...back].sort()).toEqual([...original].sort());
          expect(new Set(assignment.replicas).size).toBe(assignment.replicas.length);
        }
        expect(isReassigning(once)).toBe([...original].sort().join() !== [...first].sort().join());
      }),
    );
  });

  it('that lowers the replication factor completes when every target replica is in sync', () => {
    const assignment = reassignmentTo(settled([1, 2, 3]), [4, 1]);
    expect(completedReassignment(assignment, [1, 2, 3])).toBeUndefined();
    expect(completedReassignment(assignment, [2, 4])).toBeUndefined();
    expect(completedReassignment(assignment, [1, 2, 4])).toEqual({ replicas: [4, 1], isr: [1, 4] });
    expect(completedReassignment(settled([1, 2]), [1, 2])).toBeUndefined();
  });

  it.each([
    [
      [1, 2],
      [1, 2, 3],
      [1, 3],
      [1, 3],
    ],
    [[1, 2], [3, 2], [1, 3], [3]],
    [[1, 2], [3, 2], [1, 2], undefined],
    [[1, 2], [2, 3, 4], [1, 3], undefined],
    [[0, 1, 2, 3, 4], [2, 3, 4, 5], [0, 1, 5], undefined],
  ])('of %j to %j with the ISR %j ends with the ISR %j', (original, target, isr, expected) => {
    expect(completedReassignment(reassignmentTo(settled(original), target), isr)?.isr).toEqual(expected);
  });

  it('never leaves fewer replicas in sync than a cancellation would, unless all target replicas are in sync', () => {
    fc.assert(
      fc.property(brokerIds, brokerIds, brokerIds, (original, target, down) => {
        const assignment = reassignmentTo(settled(original), target);
        const isr = without(assignment.replicas, down);
        const completed = completedReassignment(assignment, isr);
        if (completed === undefined) return;
        const withoutMove = without(isr, assignment.addingReplicas).length;
        expect(completed.isr.length).toBeGreaterThanOrEqual(Math.max(1, Math.min(withoutMove, target.length)));
      }),
      { numRuns: 1_000 },
    );
  });

  it('that only removes replicas waits until the remaining ones are in sync', () => {
    const assignment = reassignmentTo(settled([1, 2, 3]), [1, 2]);
    expect(completedReassignment(assignment, [1, 3])).toBeUndefined();
    expect(completedReassignment(assignment, [3, 2, 1])).toEqual({ replicas: [1, 2], isr: [2, 1] });
  });
});
