import { addRaftVoter } from '@milena/kafka-protocol';
import type { NodeApiHandler } from '../api-handler';
import { controllerListenerName } from './controller-listener-name';
import { changeVoters, voterChangeError } from './voter-change';

/**
 * AddRaftVoter (KIP-853): forwarded to the Raft leader of the metadata log. Only the endpoint of the controller
 * listener is stored for a voter.
 */
export const addRaftVoterApi: NodeApiHandler<typeof addRaftVoter> = {
  api: addRaftVoter,
  handle({ clusterId, timeoutMs, voterId, voterDirectoryId, listeners, ackWhenCommitted }, context) {
    if (clusterId !== null && clusterId !== context.broker.clusterId)
      return voterChangeError(
        'INCONSISTENT_CLUSTER_ID',
        `cluster id ${clusterId} does not match the id of this cluster`,
      );
    const name = controllerListenerName(context.broker.config.server);
    const listener = listeners.find((each) => each.name.toUpperCase() === name);
    if (listener === undefined) return voterChangeError('INVALID_REQUEST', `voter ${voterId} has no listener ${name}`);
    const { host, port } = listener;
    const request = {
      type: 'addVoter',
      ...(clusterId === null ? {} : { clusterId }),
      voter: { id: voterId, directoryId: voterDirectoryId },
      endpoint: { host, port },
      timeoutMs: Math.max(1, timeoutMs),
      ackWhenCommitted,
    } as const;
    return changeVoters(context, request, request.timeoutMs);
  },
};
