import { createWorld } from '../../world';
import { TransactionHistory } from './transaction-history';

function setUp() {
  const world = createWorld(1);
  return { history: new TransactionHistory(world), found: () => world.violation?.invariant };
}

it('accepts committed records, absent aborted records, and either for an unknown outcome', () => {
  const { history, found } = setUp();
  history.begins(['a:0', 'a:1'])('committed');
  history.begins(['a:2', 'a:3'])('aborted');
  history.begins(['b:0', 'b:1']);
  history.begins(['c:0', 'c:1']);
  history.read('b:0', 'reader');
  history.concludes(['a:1', 'b:0', 'a:0', 'b:1']);
  expect(found()).toBeUndefined();
  expect(history.committed).toBe(1);
});

it.each([
  ['half of a transaction', 'T4', 'open', ['a:0']],
  ['half of a committed one', 'T4', 'committed', ['a:1']],
  ['an aborted one', 'T5', 'aborted', ['a:0', 'a:1']],
  ['a value that no producer wrote', 'T5', 'open', ['b:0']],
  ['a value twice', 'T1', 'committed', ['a:0', 'a:1', 'a:0']],
  ['nothing of a committed one', 'T11', 'committed', []],
] as const)('reports %s', (_what, invariant, outcome, values) => {
  const { history, found } = setUp();
  const ends = history.begins(['a:0', 'a:1']);
  if (outcome !== 'open') ends(outcome);
  history.concludes(values);
  expect(found()).toMatch(invariant);
});

it('reports a record that was read before its transaction was aborted', () => {
  const { history, found } = setUp();
  const ends = history.begins(['a:0', 'a:1']);
  history.read('a:0', 'reader');
  expect(found()).toBeUndefined();
  ends('aborted');
  expect(found()).toMatch('T5');
});

it('reports a record that was read and is missing in the end', () => {
  const { history, found } = setUp();
  history.begins(['a:0', 'a:1']);
  history.read('a:0', 'reader');
  history.concludes([]);
  expect(found()).toMatch('T5');
});
