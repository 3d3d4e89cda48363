import { CommandFailure } from '@milena/cli-runtime';
import { type ClusterClient, type KafkaClient } from '@milena/cli-runtime/kafka';
import { describeCluster, describeQuorum } from '@milena/kafka-protocol';
import { METADATA_PARTITION } from '@milena/model';

/**
 * Returns the connection on which the configs of a broker or a dedicated controller are read and changed. As in Kafka, a
 * broker rejects requests for the configs of other nodes. Throws a CommandFailure if the node is unknown or unreachable.
 */
export async function configNode(cluster: ClusterClient, nodeId: number): Promise<KafkaClient> {
  const body = { includeClusterAuthorizedOperations: false, includeFencedBrokers: true };
  const { errorCode, brokers } = await cluster.any.request(describeCluster, body);
  // Only a controller listener rejects this request, and it takes the changes of every node.
  if (errorCode !== 0) return cluster.any;
  if (brokers.some(({ brokerId }) => brokerId === nodeId)) return cluster.broker(nodeId);
  const { topic: topicName, partition: partitionIndex } = METADATA_PARTITION;
  const quorum = await cluster.any
    .request(describeQuorum, { topics: [{ topicName, partitions: [{ partitionIndex }] }] })
    .catch((error: unknown) => {
      // A broker in ZooKeeper mode does not have the API.
      if (!(error instanceof CommandFailure)) throw error;
    });
  const listener = quorum?.nodes.find((node) => node.nodeId === nodeId)?.listeners[0];
  if (listener === undefined) return cluster.broker(nodeId);
  try {
    return await cluster.connect({ host: listener.host, port: listener.port });
  } catch (cause) {
    if (!(cause instanceof CommandFailure)) throw cause;
    const advice = 'the command needs the address and the credentials of the controller listener';
    throw new CommandFailure(cause.exitCode, `controller ${nodeId}: ${advice}: ${cause.message}`, { cause });
  }
}
