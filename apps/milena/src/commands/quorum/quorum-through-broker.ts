import type { KafkaClient } from '@milena/cli-runtime/kafka';
import type { QuorumAdmin, QuorumState, ReplicaState } from '@milena/controller-client';
import { responseResult } from '@milena/kafka-client';
import { addRaftVoter, describeCluster, describeQuorum, removeRaftVoter } from '@milena/kafka-protocol';
import type { ResponseOf } from '@milena/kafka-protocol';
import { failure, METADATA_PARTITION, success, ZERO_UUID, type Result } from '@milena/model';
import type { AddVoterRequest, RemoveVoterRequest } from '@milena/raft';

/** The time for which a broker waits for the quorum leader before it fails a DescribeQuorum request. */
const BROKER_WAIT_MS = 10_000;
/** Added to a request's timeout to allow for the network round trip. */
const GRACE_MS = 2_000;

type Response = ResponseOf<typeof describeQuorum>;
type Replica = Response['topics'][number]['partitions'][number]['observers'][number];

/**
 * Manages the quorum in the Kafka protocol, through a broker that forwards each request to the quorum leader. The
 * broker checks the ACLs of the cluster resource. Kafka's protocol has no software versions, no endpoints of observers
 * and no `onlyIfInactive`.
 */
export function quorumThroughBroker(broker: KafkaClient): QuorumAdmin {
  return {
    describe: () => describeThroughBroker(broker),
    changeVoters: (request, timeoutMs) => changeThroughBroker(broker, request, timeoutMs),
  };
}

async function changeThroughBroker(
  broker: KafkaClient,
  request: AddVoterRequest | RemoveVoterRequest,
  timeoutMs: number,
): Promise<Result<unknown>> {
  const { id: voterId, directoryId: voterDirectoryId = ZERO_UUID } = request.voter;
  const voter = { clusterId: null, voterId, voterDirectoryId };
  const options = { timeoutMs: timeoutMs + GRACE_MS };
  if (request.type === 'removeVoter') return responseResult(await broker.request(removeRaftVoter, voter, options));
  // The new voter's listener must have the name that the listeners of the other voters have.
  const described = await requestDescription(broker);
  if (!described.ok) return described;
  const name = described.value.nodes[0]?.listeners[0]?.name ?? 'CONTROLLER';
  const body = { ...voter, timeoutMs, listeners: [{ name, ...request.endpoint }] };
  return responseResult(await broker.request(addRaftVoter, body, options));
}

async function requestDescription(broker: KafkaClient): Promise<Result<Response>> {
  const { topic: topicName, partition: partitionIndex } = METADATA_PARTITION;
  const topics = [{ topicName, partitions: [{ partitionIndex }] }];
  return responseResult(await broker.request(describeQuorum, { topics }, { timeoutMs: BROKER_WAIT_MS + GRACE_MS }));
}

async function describeThroughBroker(broker: KafkaClient): Promise<Result<QuorumState>> {
  const described = await requestDescription(broker);
  if (!described.ok) return described;
  const { topics, nodes } = described.value;
  const log = topics[0]?.partitions[0];
  if (log === undefined) return failure('UNKNOWN_SERVER_ERROR', "the broker's response has no metadata partition");
  const checked = responseResult(log);
  if (!checked.ok) return checked;
  const cluster = responseResult(await broker.request(describeCluster, { includeClusterAuthorizedOperations: false }));
  if (!cluster.ok) return cluster;
  return success({
    clusterId: cluster.value.clusterId,
    leaderId: log.leaderId,
    epoch: log.leaderEpoch,
    highWatermark: log.highWatermark,
    voters: log.currentVoters.map((voter) => progressOf(voter, nodes)),
    observers: log.observers.map((observer) => progressOf(observer, [])),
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
