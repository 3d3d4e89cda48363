import { responseResult, type BrokerConnection } from '@milena/kafka-client';
import { describeConfigs } from '@milena/kafka-protocol';
import { failure, success, type Result } from '@milena/model';
import type { MirroredPartition } from './mirrored-partition';

const TOPIC_RESOURCE_TYPE = 2;
const KEY = 'delete.retention.ms';

/** Returns the `delete.retention.ms` of a partition at the source; Infinity if the source has no such config. */
export type DeleteRetentionOf = (mirrored: MirroredPartition) => Result<number>;

/**
 * Reads the source's `delete.retention.ms` for partitions whose compacted records have been fetched. The synced config
 * is not enough, because the source may have lowered it since, as during a pause.
 */
export async function readDeleteRetention(
  connection: BrokerConnection,
  partitions: readonly MirroredPartition[],
): Promise<DeleteRetentionOf> {
  const resources = Array.from(new Set(partitions.map(({ topic }) => topic)), (resourceName) => ({
    resourceType: TOPIC_RESOURCE_TYPE,
    resourceName,
    configurationKeys: [KEY],
  }));
  const response = await connection.request(describeConfigs, { resources });
  if (!response.ok) return () => response;
  const results = new Map(response.value.results.map((result) => [result.resourceName, result]));
  return ({ topic }) => {
    const result = results.get(topic);
    if (result === undefined) return failure('UNKNOWN_SERVER_ERROR', `the DescribeConfigs response lacks ${topic}`);
    const checked = responseResult(result);
    if (!checked.ok) {
      const { code, message } = checked.error;
      const reason = code === 'TOPIC_AUTHORIZATION_FAILED' ? "the link's user needs DESCRIBE_CONFIGS on it" : message;
      return failure(code, `failed to read ${KEY} of the source's topic ${topic}: ${reason}`);
    }
    const retentionMs = Number.parseInt(result.configs.find(({ name }) => name === KEY)?.value ?? '', 10);
    return success(retentionMs >= 0 ? retentionMs : Infinity);
  };
}
