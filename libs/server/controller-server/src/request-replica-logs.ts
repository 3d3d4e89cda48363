import { brokerAdminRpcs, type Plain } from '@milena/cluster-protocol';
import type { ReplicaLogEnd } from '@milena/controller';
import { interBrokerListener, type MetadataImage } from '@milena/metadata';
import { topicPartitionName, type TopicPartition } from '@milena/model';
import type { ReplicaLog } from '@milena/proto/broker/broker_admin';
import type { ActingController } from './acting-controller';
import { CONTROLLER_LIMITS } from './controller-server-options';

/** An offline partition, and the brokers whose logs of it are to be compared. */
export interface LogComparison extends TopicPartition {
  readonly brokerIds: readonly number[];
}

/**
 * The logs that were reported for a partition and still hold in `image`. A report is stale once its broker has registered
 * again or the partition has had a leader, because the log may have changed.
 */
export type ReportedLogs = (image: MetadataImage, partition: TopicPartition) => readonly ReplicaLogEnd[];

/** Sends DescribeReplicaLogs to the brokers of `comparisons`. A broker that does not respond within `timeoutMs` reports no logs. */
export async function requestReplicaLogs(
  controller: ActingController,
  comparisons: readonly LogComparison[],
  timeoutMs: number = CONTROLLER_LIMITS.recoveryCallTimeoutMs,
): Promise<ReportedLogs> {
  const then = controller.latestImage;
  const brokerIds = new Set(comparisons.flatMap((comparison) => comparison.brokerIds));
  const reported = new Map<string, readonly ReplicaLogEnd[]>();
  const request = async (brokerId: number): Promise<void> => {
    const partitions = comparisons.filter((comparison) => comparison.brokerIds.includes(brokerId));
    for (const log of await logsOfBroker(controller, brokerId, { partitions, timeoutMs })) {
      const { topicPartition, lastEpoch, logEndOffset: endOffset, epochStarts } = log;
      if (lastEpoch === undefined) continue;
      const name = topicPartitionName(topicPartition);
      reported.set(name, [...(reported.get(name) ?? []), { brokerId, lastEpoch, endOffset, epochStarts }]);
    }
  };
  await Promise.all([...brokerIds].map(request));
  return (image, { topic, partition }) => {
    const before = then.topicByName(topic);
    const now = image.topicByName(topic);
    const isSameEpoch = before?.partition(partition)?.leaderEpoch === now?.partition(partition)?.leaderEpoch;
    if (before?.id !== now?.id || !isSameEpoch) return [];
    return (reported.get(topicPartitionName({ topic, partition })) ?? []).filter(
      ({ brokerId }) => image.broker(brokerId)?.epoch === then.broker(brokerId)?.epoch,
    );
  };
}

async function logsOfBroker(
  { latestImage, options: { connector, config } }: ActingController,
  brokerId: number,
  { partitions, timeoutMs }: { readonly partitions: readonly TopicPartition[]; readonly timeoutMs: number },
): Promise<readonly Plain<ReplicaLog>[]> {
  const listenerName = config.server.string('inter.broker.listener.name');
  const broker = latestImage.broker(brokerId);
  const listener = broker && interBrokerListener(broker, listenerName);
  if (listener === undefined) return [];
  const { recoveredAtOnceMax } = CONTROLLER_LIMITS;
  const channel = connector.connect({ host: listener.host, port: listener.port }, 'recovery');
  const logs: Plain<ReplicaLog>[] = [];
  for (let from = 0; from < partitions.length; from += recoveredAtOnceMax) {
    const request = { partitions: partitions.slice(from, from + recoveredAtOnceMax) };
    const outcome = await channel.unary(
      brokerAdminRpcs.describeReplicaLogs.method,
      brokerAdminRpcs.describeReplicaLogs.encodeRequest(request),
      {
        timeoutMs,
      },
    );
    if (!outcome.ok) break;
    logs.push(...brokerAdminRpcs.describeReplicaLogs.decodeResponse(outcome.value).logs);
  }
  channel.close();
  return logs;
}
