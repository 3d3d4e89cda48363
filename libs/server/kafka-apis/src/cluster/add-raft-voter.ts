import { addVoterRpc } from '@milena/cluster-protocol';
import { addRaftVoter } from '@milena/kafka-protocol';
import type { NodeApiHandler } from '../api-handler';
import { controllerListenerName } from './controller-listener-name';
import { changeVoters, voterChangeRefused } from './voter-change';

/**
 * AddRaftVoter: carried out by the leader of the metadata log (KIP-853). A voter has one endpoint here, the one of the
 * controllers' listener.
 */
export const addRaftVoterApi: NodeApiHandler<typeof addRaftVoter> = {
  api: addRaftVoter,
  handle({ clusterId, timeoutMs, voterId, voterDirectoryId, listeners, ackWhenCommitted }, context) {
    if (clusterId !== null && clusterId !== context.broker.clusterId)
      return voterChangeRefused('INCONSISTENT_CLUSTER_ID', `this is not cluster ${clusterId}`);
    const name = controllerListenerName(context.broker.config.server);
    const listener = listeners.find((each) => each.name.toUpperCase() === name);
    if (listener === undefined)
      return voterChangeRefused('INVALID_REQUEST', `voter ${voterId} has no listener ${name}`);
    const { host, port } = listener;
    const request = {
      type: 'addVoter',
      ...(clusterId === null ? {} : { clusterId }),
      voter: { id: voterId, directoryId: voterDirectoryId },
      endpoint: { host, port },
      timeoutMs: Math.max(1, timeoutMs),
      ackWhenCommitted,
    } as const;
    return changeVoters(context, addVoterRpc, request, {
      timeoutMs: request.timeoutMs,
      alreadyMade: 'DUPLICATE_VOTER',
    });
  },
};
