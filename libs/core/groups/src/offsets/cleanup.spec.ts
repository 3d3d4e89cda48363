import { Scenario } from '../testing/scenario';

function commit(scenario: Scenario, groupId: string, { count, offset }: { count: number; offset: number }): void {
  const partitions = Array.from({ length: count }, (_, partition) => ({
    partition,
    offset,
    leaderEpoch: -1,
    metadata: '',
  }));
  scenario.commit('-', { groupId, memberId: '', generationId: -1, topics: [{ topic: 't', partitions }] });
}

it('keeps the offsets of a re-created topic while it deletes those of the deleted one in several passes', () => {
  const scenario = new Scenario();
  const groupIds = ['a', 'b', 'c'];
  for (const groupId of groupIds) commit(scenario, groupId, { count: 5_000, offset: 9 });
  scenario.topicsDeleted(['t']);
  for (const groupId of ['a', 'b']) commit(scenario, groupId, { count: 1, offset: 1 });
  scenario.wait(5_000);
  for (const groupId of groupIds) scenario.fetch({ groupId });
  expect(scenario.lines.slice(-3).map((line) => line.slice(0, 40))).toEqual([
    'fetched t-0=1',
    'fetched t-0=1',
    'fetched nothing',
  ]);
});
