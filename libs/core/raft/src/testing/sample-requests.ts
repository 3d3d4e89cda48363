import { offset } from '@milena/model';
import type { AddVoterRequest, FetchRequest, UpdateVoterRequest, VoteRequest } from '../messages';
import { testDirectory, testEndpoint } from './test-node';

const vote: VoteRequest = {
  type: 'vote',
  clusterId: 'test-cluster',
  voter: { id: 3 },
  epoch: 2,
  candidate: { id: 1 },
  lastEpoch: 1,
  lastOffset: offset(2),
  preVote: false,
};
const fetch: FetchRequest = {
  type: 'fetch',
  clusterId: 'test-cluster',
  replica: { id: 1 },
  epoch: 1,
  fetchOffset: offset(2),
  lastFetchedEpoch: 1,
  maxWaitMs: 0,
};
const addVoter: AddVoterRequest = {
  type: 'addVoter',
  clusterId: 'test-cluster',
  voter: { id: 4, directoryId: testDirectory(4) },
  endpoint: testEndpoint(4),
  timeoutMs: 500,
  ackWhenCommitted: true,
};
const updateVoter: UpdateVoterRequest = {
  type: 'updateVoter',
  clusterId: 'test-cluster',
  epoch: 1,
  voter: { id: 1, directoryId: testDirectory(1) },
  endpoint: testEndpoint(1),
  kraftVersions: { min: 0, max: 1 },
};

/**
 * Valid requests for the three-voter cluster of `startedQuorum`: voter 1 requests the vote of 3 in epoch 2, fetches
 * after its two records of epoch 1, and sends UpdateVoter with its unchanged entry; AddVoter adds controller 4.
 */
export const sampleRequests = { vote, fetch, addVoter, updateVoter };
