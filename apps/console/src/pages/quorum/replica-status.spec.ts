import { create } from '@bufbuild/protobuf';
import { timestampFromMs as at } from '@bufbuild/protobuf/wkt';
import { QuorumSchema } from '@milena/proto/admin/quorum';
import { quorumMargin, replicaStatus } from './replica-status';

const quorum = create(QuorumSchema, {
  leaderId: 1,
  voters: [
    { nodeId: 1, logEndOffset: 9007199254740993n, lastFetchTime: at(60_000) },
    { nodeId: 2, lag: 3n, lastFetchTime: at(59_500), lastCaughtUpTime: at(59_000) },
    { nodeId: 3, lag: 4_000n, lastFetchTime: at(59_500), lastCaughtUpTime: at(10_000) },
    { nodeId: 4, lag: 0n, lastFetchTime: at(48_000), lastCaughtUpTime: at(48_000) },
    { nodeId: 5 },
  ],
});
const statuses = quorum.voters.map((voter) => replicaStatus(voter, quorum));

it("classifies each replica by the leader's clock, also one that stopped without lag", () => {
  expect(statuses.map(({ state, detail }) => `${state}: ${detail}`)).toEqual([
    'Leader: log end 9007199254740993',
    'Following: lag 3',
    'Behind: lag 4,000',
    'Down: no fetch for 12 s',
    'Down: no fetch in this epoch',
  ]);
});

it('counts how many voters the quorum can lose', () => {
  expect([2, 3, 4, 5].map((count) => quorumMargin(statuses.slice(0, count)).spare)).toEqual([0, 0, -1, -1]);
});
