import type { KafkaClient } from '@milena/cli-runtime/kafka';
import { describeCluster } from '@milena/kafka-protocol';
import { ACL_CODES } from '@milena/metadata';

/** Whether the user has DESCRIBE on the cluster. Unlike a denied request, this one leaves no entry in the audit log. */
export async function mayDescribeCluster(client: KafkaClient): Promise<boolean> {
  const cluster = await client.request(describeCluster, { includeClusterAuthorizedOperations: true });
  return (cluster.clusterAuthorizedOperations & (1 << ACL_CODES.operation.DESCRIBE)) !== 0;
}
