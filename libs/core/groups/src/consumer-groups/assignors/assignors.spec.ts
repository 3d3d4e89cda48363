import fc from 'fast-check';
import { eachPartition, includesPartition, type Partitions } from '@milena/group-metadata';
import type { Uuid } from '@milena/model';
import type { AssignedMember, Assignment, AssignorInput } from './assignor';
import { rangeAssignment } from './range';
import { uniformAssignment } from './uniform';

const ASSIGNORS = { uniform: uniformAssignment, range: rangeAssignment };
const RUNS = { seed: 848, numRuns: 300 };

/** Partition counts: topic `t3` has the count at index 3. */
const partitionCounts = fc.array(fc.integer({ min: 1, max: 12 }), { minLength: 1, maxLength: 5 });
/** Each member's subscribed topics, as a bit mask. */
const subscriptions = fc.array(fc.integer({ min: 0, max: 31 }), { minLength: 1, maxLength: 8 });

function inputOf(counts: readonly number[], bits: readonly number[], before: Assignment = new Map()): AssignorInput {
  const members = bits.map((set, index): AssignedMember => {
    const memberId = `m${index}`;
    const topicIds = new Set(counts.flatMap((_, topic) => (((set >> topic) & 1) === 1 ? [`t${topic}`] : [])));
    return { memberId, topicIds, before: before.get(memberId) ?? new Map<Uuid, never>() };
  });
  return { members, partitionCount: (topicId) => counts[Number(topicId.slice(1))] ?? 0 };
}

function load(partitions: Partitions | undefined): number {
  return [...(partitions?.values() ?? [])].reduce((sum, { size }) => sum + size, 0);
}

/** Counts the partitions that moved although their previous owner could have kept them. */
function moved(input: AssignorInput, after: Assignment): number {
  let count = 0;
  for (const { memberId, before, topicIds } of input.members) {
    for (const [topicId, partition] of eachPartition(before)) {
      const isThere = topicIds.has(topicId) && partition < input.partitionCount(topicId);
      if (isThere && !includesPartition(after.get(memberId) ?? new Map(), topicId, partition)) count += 1;
    }
  }
  return count;
}

describe.each(Object.entries(ASSIGNORS))('%s', (_name, assign) => {
  it('assigns every subscribed partition to exactly one subscriber', () => {
    fc.assert(
      fc.property(partitionCounts, subscriptions, subscriptions, (counts, first, next) => {
        const before = assign(inputOf(counts, first));
        const input = inputOf(counts, next, before);
        const after = assign(input);
        const owners = new Map<string, string>();
        for (const [memberId, partitions] of after) {
          const member = input.members.find((each) => each.memberId === memberId);
          for (const [topicId, partition] of eachPartition(partitions)) {
            expect(member?.topicIds.has(topicId)).toBe(true);
            expect(owners.has(`${topicId}-${partition}`)).toBe(false);
            owners.set(`${topicId}-${partition}`, memberId);
          }
        }
        const read = new Set(input.members.flatMap(({ topicIds }) => [...topicIds]));
        expect(owners.size).toBe([...read].reduce((sum, topicId) => sum + input.partitionCount(topicId), 0));
      }),
      RUNS,
    );
  });

  it('keeps the assignment when the input is unchanged', () => {
    fc.assert(
      fc.property(partitionCounts, subscriptions, (counts, bits) => {
        const input = inputOf(counts, bits, assign(inputOf(counts, bits)));
        expect(moved(input, assign(input))).toBe(0);
      }),
      RUNS,
    );
  });

  it('moves no more partitions than balancing requires when members with the same subscription join and leave', () => {
    fc.assert(
      fc.property(
        partitionCounts,
        fc.integer({ min: 1, max: 8 }),
        fc.integer({ min: 1, max: 8 }),
        (counts, first, next) => {
          const everything = (members: number) => Array.from({ length: members }, () => 31);
          const input = inputOf(counts, everything(next), assign(inputOf(counts, everything(first))));
          const after = assign(input);
          // A member gives up only its excess over its new quota, counted overall or per topic.
          const excess = (own: Partitions, given: Partitions | undefined, topicId?: Uuid): number =>
            topicId === undefined
              ? Math.max(0, load(own) - load(given))
              : Math.max(0, (own.get(topicId)?.size ?? 0) - (given?.get(topicId)?.size ?? 0));
          const least = input.members.reduce((sum, { memberId, before }) => {
            const given = after.get(memberId);
            if (assign === uniformAssignment) return sum + excess(before, given);
            return sum + counts.reduce((each, _, topic) => each + excess(before, given, `t${topic}`), 0);
          }, 0);
          expect(moved(input, after)).toBe(least);
        },
      ),
      RUNS,
    );
  });
});

describe('uniform', () => {
  it('leaves no member two partitions behind a member from which it could take one', () => {
    fc.assert(
      fc.property(partitionCounts, subscriptions, subscriptions, (counts, first, next) => {
        const input = inputOf(counts, next, uniformAssignment(inputOf(counts, first)));
        const after = uniformAssignment(input);
        for (const [richId, rich] of after) {
          for (const { memberId, topicIds } of input.members) {
            const couldTake = [...rich.keys()].some((topicId) => topicIds.has(topicId));
            if (memberId !== richId && couldTake) expect(load(rich) - load(after.get(memberId))).toBeLessThan(2);
          }
        }
      }),
      RUNS,
    );
  });
});

describe('range', () => {
  it('copartitions topics that have the same partition count', () => {
    const after = rangeAssignment(inputOf([6, 6], [3, 3, 3, 3]));
    const shown = [...after].map(([, partitions]) => [...partitions.values()].map((each) => [...each].join()));
    expect(shown).toEqual([
      ['0,1', '0,1'],
      ['2,3', '2,3'],
      ['4', '4'],
      ['5', '5'],
    ]);
  });
});
