import { removeRaftVoter } from '@milena/kafka-protocol';
import type { NodeApiHandler } from '../api-handler';
import { changeVoters } from './voter-change';

/** The request has no timeout field. Stay below the clients' default request timeout of 30 s. */
const TIMEOUT_MS = 25_000;

/** RemoveRaftVoter (KIP-853): forwarded to the Raft leader of the metadata log, which can also remove itself. */
export const removeRaftVoterApi: NodeApiHandler<typeof removeRaftVoter> = {
  api: removeRaftVoter,
  handle({ clusterId, voterId, voterDirectoryId }, context) {
    const request = {
      type: 'removeVoter',
      ...(clusterId === null ? {} : { clusterId }),
      voter: { id: voterId, directoryId: voterDirectoryId },
    } as const;
    return changeVoters(context, request, TIMEOUT_MS);
  },
};
