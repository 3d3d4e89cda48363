import { violatedRules } from './trace-rules.ts';

const span = (id: string, parent: string | undefined, operation: string, tags = {}) => ({
  id,
  parent,
  service: 'controller-101',
  operation,
  tags,
});
const rpc = { 'rpc.method': 'milena.raft.v1.RaftService/Vote' };
const root = span('a', undefined, 'controller election');

test.each([
  [[], [root, span('b', 'a', 'Vote', rpc), span('c', 'b', 'Vote', rpc)]],
  [['"controller-101 replicate" is another root'], [root, span('b', undefined, 'replicate')]],
  [['"controller-101 poll" only wraps one child'], [root, span('b', 'a', 'poll'), span('c', 'b', 'Vote', rpc)]],
  [
    [expect.stringContaining('does not fit')],
    [root, span('b', 'a', 'milena.raft.v1.RaftService/BeginQuorumEpoch', rpc)],
  ],
])('a trace violates %j', (violations, spans) => {
  expect(violatedRules(spans)).toEqual(violations);
});
