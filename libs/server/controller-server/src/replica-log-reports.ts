import { brokerAdminRpcs, type Plain } from '@milena/cluster-protocol';
import type { ReplicaLogEnd } from '@milena/controller';
import type { MetadataImage } from '@milena/metadata';
import { topicPartitionName, type TopicPartition } from '@milena/model';
import type { ReplicaLog } from '@milena/proto/broker/broker_admin';
import type { ActingController } from './acting-controller';
import { connectToBroker } from './connect-to-broker';
import { CONTROLLER_LIMITS } from './controller-server-options';

/** An offline partition, and the brokers whose logs of it are to be compared. */
export interface LogComparison extends TopicPartition {
  readonly brokerIds: readonly number[];
}

/** A reported log, and the metadata at the time of its request. */
interface Report {
  readonly log: ReplicaLogEnd;
  readonly requestedAt: MetadataImage;
}

/**
 * The logs of offline partitions, as their brokers have reported them with DescribeReplicaLogs.
 *
 * A broker that has just started is slow, because all clients connect at once, and it may have the longest log. Its response
 * is therefore accepted for a whole `broker.session.timeout.ms`, although `request` does not wait that long.
 */
export class ReplicaLogReports {
  /** By partition name and broker id. Has only the partitions of the last `request`. */
  #reports = new Map<string, Map<number, Report>>();

  constructor(private readonly controller: ActingController) {}

  /** Requests the logs of `comparisons`. Resolves when each broker has responded, has failed, or is slow. */
  async request(comparisons: readonly LogComparison[]): Promise<void> {
    const names = comparisons.map(topicPartitionName);
    this.#reports = new Map(names.map((name) => [name, this.#reports.get(name) ?? new Map<number, Report>()]));
    const brokerIds = new Set(comparisons.flatMap((comparison) => comparison.brokerIds));
    const requestFrom = (brokerId: number): Promise<void> =>
      new Promise((resolve) => {
        const partitions = comparisons.filter((comparison) => comparison.brokerIds.includes(brokerId));
        this.#collect(brokerId, partitions, resolve).then(resolve, this.controller.options.onFatal);
      });
    await Promise.all([...brokerIds].map(requestFrom));
  }

  /** Forgets all reports, and ignores the responses to earlier requests. */
  clear(): void {
    this.#reports.clear();
  }

  /**
   * The reported logs of a partition that still hold in `image`. A report is stale once its broker has registered again or
   * the partition has had a leader, because the log may have changed.
   */
  logsOf(image: MetadataImage, topicPartition: TopicPartition): readonly ReplicaLogEnd[] {
    const { topic, partition } = topicPartition;
    const now = image.topicByName(topic);
    const holds = ({ log: { brokerId }, requestedAt }: Report): boolean => {
      const before = requestedAt.topicByName(topic);
      return (
        before?.id === now?.id &&
        before?.partition(partition)?.leaderEpoch === now?.partition(partition)?.leaderEpoch &&
        requestedAt.broker(brokerId)?.epoch === image.broker(brokerId)?.epoch
      );
    };
    return [...(this.#reports.get(topicPartitionName(topicPartition))?.values() ?? [])]
      .filter(holds)
      .map(({ log }) => log);
  }

  /** Stores the logs of one broker. Calls `onSlow` if a response takes longer than `recoveryWaitMs`. */
  async #collect(brokerId: number, partitions: readonly TopicPartition[], onSlow: () => void): Promise<void> {
    const { latestImage: requestedAt, sessions, options } = this.controller;
    const channel = connectToBroker(this.controller, brokerId, 'recovery');
    if (channel === undefined) return;
    const { recoveredAtOnceMax, recoveryWaitMs } = CONTROLLER_LIMITS;
    const timeoutMs = Math.max(recoveryWaitMs, sessions.sessionTimeoutMs);
    const rpc = brokerAdminRpcs.describeReplicaLogs;
    for (let from = 0; from < partitions.length; from += recoveredAtOnceMax) {
      const part = partitions.slice(from, from + recoveredAtOnceMax);
      const timer = options.platform.timers.after(recoveryWaitMs, onSlow);
      const outcome = await channel.unary(rpc.method, rpc.encodeRequest({ partitions: part }), { timeoutMs });
      timer.cancel();
      // A broker that no longer reports a log may have lost it.
      for (const partition of outcome.ok ? part : partitions.slice(from))
        this.#reports.get(topicPartitionName(partition))?.delete(brokerId);
      if (!outcome.ok) break;
      for (const log of rpc.decodeResponse(outcome.value).logs) this.#store(brokerId, log, requestedAt);
    }
    channel.close();
  }

  #store(brokerId: number, reported: Plain<ReplicaLog>, requestedAt: MetadataImage): void {
    const { topicPartition, lastEpoch, logEndOffset: endOffset, epochStarts } = reported;
    if (lastEpoch === undefined) return;
    const log = { brokerId, lastEpoch, endOffset, epochStarts };
    this.#reports.get(topicPartitionName(topicPartition))?.set(brokerId, { log, requestedAt });
  }
}
