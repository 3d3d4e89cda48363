import { CommandFailure } from '@milena/cli-runtime';
import { throwOnError, withCluster, type CommandConfig } from '@milena/cli-runtime/kafka';
import { addRaftVoter, describeCluster, describeQuorum, removeRaftVoter } from '@milena/kafka-protocol';
import type { ResponseOf } from '@milena/kafka-protocol';
import { METADATA_PARTITION, ZERO_UUID } from '@milena/model';
import { GRACE_MS, type QuorumAdmin, type QuorumState, type ReplicaState } from './quorum-admin';

/** The time for which a broker waits for the quorum leader before it fails a DescribeQuorum request. */
const BROKER_WAIT_MS = 10_000;

type Response = ResponseOf<typeof describeQuorum>;
type Replica = Response['topics'][number]['partitions'][number]['observers'][number];
type Options = CommandConfig & { readonly bootstrapServer: string };

/**
 * Manages the quorum in the Kafka protocol, through a broker that forwards each request to the quorum leader. The
 * broker checks the ACLs of the cluster resource. Kafka's DescribeQuorum does not report software versions.
 */
export function quorumThroughBroker(options: Options): QuorumAdmin {
  return {
    describe: () => describeThroughBroker(options),
    addVoter: ({ clusterId, voter, listenerName, endpoint, timeoutMs }) =>
      withCluster(options, async ({ any }) => {
        const listeners = [{ name: listenerName, ...endpoint }];
        const body = { clusterId, timeoutMs, voterId: voter.id, voterDirectoryId: voter.directoryId, listeners };
        const response = await any.request(addRaftVoter, body, { timeoutMs: timeoutMs + GRACE_MS });
        throwOnError(`controller ${voter.id}`, response.errorCode, response.errorMessage);
      }),
    removeVoter: (voter, timeoutMs) =>
      withCluster(options, async ({ any }) => {
        const body = { clusterId: null, voterId: voter.id, voterDirectoryId: voter.directoryId };
        const response = await any.request(removeRaftVoter, body, { timeoutMs: timeoutMs + GRACE_MS });
        throwOnError(`controller ${voter.id}`, response.errorCode, response.errorMessage);
      }),
  };
}

function describeThroughBroker(options: Options): Promise<QuorumState> {
  return withCluster(options, async ({ any }) => {
    const { topic: topicName, partition: partitionIndex } = METADATA_PARTITION;
    const topics = [{ topicName, partitions: [{ partitionIndex }] }];
    const response = await any.request(describeQuorum, { topics }, { timeoutMs: BROKER_WAIT_MS + GRACE_MS });
    throwOnError('quorum', response.errorCode, response.errorMessage);
    const log = response.topics[0]?.partitions[0];
    if (log === undefined) throw new CommandFailure(1, `quorum: the broker's response does not describe ${topicName}`);
    throwOnError('quorum', log.errorCode, log.errorMessage);
    const cluster = await any.request(describeCluster, { includeClusterAuthorizedOperations: false });
    throwOnError('cluster', cluster.errorCode, cluster.errorMessage);
    return {
      clusterId: cluster.clusterId,
      leaderId: log.leaderId,
      epoch: log.leaderEpoch,
      highWatermark: log.highWatermark,
      voters: log.currentVoters.map((voter) => progressOf(voter, response.nodes)),
      observers: log.observers.map((observer) => progressOf(observer, [])),
    };
  });
}

function progressOf(
  { replicaId: id, replicaDirectoryId: directoryId, ...progress }: Replica,
  nodes: Response['nodes'],
): ReplicaState {
  const listener = nodes.find(({ nodeId }) => nodeId === id)?.listeners[0];
  return {
    ...progress,
    replica: { id, ...(directoryId !== ZERO_UUID && { directoryId }) },
    ...(listener && { endpoint: { host: listener.host, port: listener.port } }),
  };
}
