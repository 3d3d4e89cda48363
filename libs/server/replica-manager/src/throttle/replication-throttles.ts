import { REASSIGNMENT_THROTTLE_KEY, type EffectiveServerConfig } from '@milena/config-schema';
import { isBalanceActive, moveKey, type MetadataImage } from '@milena/metadata';
import type { Counter, Platform } from '@milena/platform';
import type { Partition } from '../partition/partition';
import { ReplicaThrottle } from './replica-throttle';
import { ReplicationQuota } from './replication-quota';
import type { ThrottleSide } from '../replica/throttle-settings';

const DEFAULT_RATE_KEY = 'replica.reassignment.max.bytes.per.second';

export interface ReplicationThrottlesOptions extends Pick<Platform, 'clock' | 'timers' | 'logger' | 'meter'> {
  readonly side: ThrottleSide;
}

/**
 * The replication quotas of one side of a broker. A replica gets the first rate that applies to it:
 * 1. Kafka's rate of this side, if the topic lists this broker's replica (KIP-73).
 * 2. While a reassignment adds the follower: the topic's `reassignment.throttled.rate`,
 * 3. else the throttle of the balance or decommission that started the move,
 * 4. else `replica.reassignment.max.bytes.per.second`.
 */
export class ReplicationThrottles {
  /** The quotas in use, by the setting that gives their rate. */
  readonly #ofBroker = new Map<string, ReplicationQuota>();
  /** The quotas in use of topics that have their own rate, by topic name. */
  readonly #ofTopic = new Map<string, ReplicationQuota>();
  readonly #listedRateKey: `${ThrottleSide}.replication.throttled.rate`;
  readonly #throttledBytes: Counter;
  #listedRate: number | undefined;
  #defaultRate: number | undefined;
  #image: MetadataImage | undefined;

  constructor(private readonly options: ReplicationThrottlesOptions) {
    const { side, meter } = options;
    this.#listedRateKey = `${side}.replication.throttled.rate`;
    this.#throttledBytes = meter.counter(
      `kafka_server_${side}replication_bytes_total`,
      `Bytes of record batches that this broker replicated as ${side} and that counted against a throttle.`,
    );
    meter.gauge(
      `milena_${side}_replication_stalled_throttles`,
      `Number of this broker's ${side} throttles under which the replicas did not catch up in the last minute.`,
      () => this.#quotas.filter(({ isStalled }) => isStalled).length,
    );
  }

  get #quotas(): readonly ReplicationQuota[] {
    return [...this.#ofBroker.values(), ...this.#ofTopic.values()];
  }

  /** Applies the broker's configuration. Waiting replicas notice a change within QUOTA_RECHECK_MS. */
  configure(server: EffectiveServerConfig): void {
    const defaultRate = server.number(DEFAULT_RATE_KEY);
    this.#defaultRate = defaultRate < 0 ? undefined : defaultRate;
    this.#listedRate = server.number(this.#listedRateKey);
  }

  /** Applies new metadata, and drops the quotas of topics that no longer have a rate. */
  apply(image: MetadataImage): void {
    this.#image = image;
    for (const [name, quota] of this.#ofTopic) {
      if (image.config({ type: 'TOPIC', name }).has(REASSIGNMENT_THROTTLE_KEY)) continue;
      quota.close();
      this.#ofTopic.delete(name);
    }
  }

  /** Creates the throttle for the replication of `partition` to the broker `followerId`. */
  forReplica(partition: Partition, followerId: number, onReady: () => void): ReplicaThrottle {
    const quota = (): ReplicationQuota | undefined => this.#quotaOf(partition, followerId);
    return new ReplicaThrottle({ quota, throttledBytes: this.#throttledBytes, onReady });
  }

  close(): void {
    for (const quota of this.#quotas) quota.close();
  }

  #quotaOf(partition: Partition, followerId: number): ReplicationQuota | undefined {
    const { topic, partition: index } = partition.topicPartition;
    const { listed, reassignmentRate } = partition.settings.throttle;
    if (this.#listedRate !== undefined) {
      const partitions = listed[this.options.side];
      if (partitions === 'all' || partitions.has(index)) return this.#quota(this.#listedRate, this.#listedRateKey);
    }
    const { addingReplicas, isr } = partition.assignment;
    if (!addingReplicas.includes(followerId) || isr.includes(followerId)) return undefined;
    if (reassignmentRate !== undefined) return this.#quota(reassignmentRate, REASSIGNMENT_THROTTLE_KEY, topic);
    const balanceRate = this.#balanceRateOf(partition);
    if (balanceRate > 0) return this.#quota(balanceRate, 'throttle of the balance');
    return this.#defaultRate === undefined ? undefined : this.#quota(this.#defaultRate, DEFAULT_RATE_KEY);
  }

  /** Returns the throttle of the balance that moves a partition; 0 if there is none. */
  #balanceRateOf({ topicId, topicPartition: { partition } }: Partition): number {
    const image = this.#image;
    if (image?.balance === undefined || !isBalanceActive(image.balance)) return 0;
    return image.startedMoves.has(moveKey({ topicId, partition })) ? image.balance.throttleBytesPerSecond : 0;
  }

  /** Returns the quota of a broker's or topic's `setting`, with its rate brought up to date. */
  #quota(bytesPerSecond: number, setting: string, topic?: string): ReplicationQuota {
    const quotas = topic === undefined ? this.#ofBroker : this.#ofTopic;
    const known = quotas.get(topic ?? setting);
    known?.setRate(bytesPerSecond);
    if (known !== undefined) return known;
    const { clock, timers, logger, side } = this.options;
    const onStalled = (state: object): void =>
      logger.warn('throttled replicas are not catching up; raise the throttle above the produce rate', {
        side,
        setting,
        ...(topic !== undefined && { topic }),
        ...state,
      });
    const quota = new ReplicationQuota({ clock, timers, onStalled }, bytesPerSecond);
    quotas.set(topic ?? setting, quota);
    return quota;
  }
}
