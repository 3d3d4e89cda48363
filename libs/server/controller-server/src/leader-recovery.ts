import { describeReplicaLogsRpc, type ReplicaLogState } from '@milena/cluster-protocol';
import { decide, partitionRules, recoverLeader, replicasToCompare, type ReplicaLogEnd } from '@milena/controller';
import type { MetadataImage, MetadataRecord } from '@milena/metadata';
import { NO_NODE, topicPartitionName, type TopicPartition } from '@milena/model';
import type { Timer } from '@milena/platform';
import { CONTROLLER_LIMITS } from './controller-server-options';
import type { ActingController } from './acting-controller';
import { OfflinePartitionsLog } from './offline-partitions-log';

const NAMES_MAX = 10;

/** What brokers said of their logs, by partition, and the registration under which each said it. */
interface ComparedLogs {
  readonly partitions: readonly TopicPartition[];
  readonly ends: ReadonlyMap<string, readonly (ReplicaLogEnd & { readonly brokerEpoch: number })[]>;
}

/**
 * Finds leaders for offline partitions with `flush.messages=1`, as after a power failure: requests the log ends of the active
 * replicas and elects one that provably has every acknowledged record (decision 35). Logs the partitions that stay offline.
 * Runs when a broker is fenced or unfenced, and repeats while there are logs to compare.
 */
export class LeaderRecovery {
  readonly #controller: ActingController;
  readonly #offlineLog = new OfflinePartitionsLog();
  #timer: Timer | undefined;
  #isLooking = false;
  /** Grows when this controller stops being active: a look of its former reign ends. */
  #reign = 0;
  #elections = 0;

  constructor(controller: ActingController) {
    this.#controller = controller;
  }

  /** Leaders this node has found by comparing logs. */
  get elections(): number {
    return this.#elections;
  }

  start(): void {
    this.#lookIn(CONTROLLER_LIMITS.recoveryRetryMs);
  }

  stop(): void {
    this.#reign += 1;
    this.#timer?.cancel();
    this.#timer = undefined;
  }

  /** Records were appended: brokers that come or go may leave something to find. */
  noteAppended(records: readonly MetadataRecord[]): void {
    if (!records.some(({ type }) => type === 'BrokerRegistrationChangeRecord')) return;
    this.#lookIn(CONTROLLER_LIMITS.recoveryDelayMs);
  }

  #lookIn(ms: number): void {
    this.#timer?.cancel();
    this.#timer = this.#controller.options.platform.timers.after(ms, () => {
      this.#look().catch(this.#controller.options.onFatal);
    });
  }

  async #look(): Promise<void> {
    if (this.#isLooking) return this.#lookIn(CONTROLLER_LIMITS.recoveryRetryMs);
    const reign = this.#reign;
    const image = this.#controller.latestImage;
    const wanted = this.#partitionsToCompare(image);
    if (wanted.size === 0) return this.#logOfflinePartitions();
    this.#isLooking = true;
    const compared = await this.#compare(image, wanted);
    this.#isLooking = false;
    if (reign !== this.#reign) return;
    await this.#elect(compared);
    if (reign !== this.#reign) return;
    this.#logOfflinePartitions();
    this.#lookIn(CONTROLLER_LIMITS.recoveryRetryMs);
  }

  #logOfflinePartitions(): void {
    this.#offlineLog.update(this.#controller.options.platform.logger, this.#controller.latestImage);
  }

  /** What to ask of which broker: a bounded number of partitions at a time, the rest when these have leaders. */
  #partitionsToCompare(image: MetadataImage): ReadonlyMap<number, readonly TopicPartition[]> {
    const rulesOf = partitionRules(image, this.#controller.defaults);
    const wanted = new Map<number, TopicPartition[]>();
    let count = 0;
    for (const { topic, partition, state } of image.hostedPartitions(NO_NODE, 'leader')) {
      const replicas = replicasToCompare(state, rulesOf(topic.name));
      for (const id of replicas) {
        const ofBroker = wanted.get(id) ?? [];
        wanted.set(id, ofBroker);
        ofBroker.push({ topic: topic.name, partition });
      }
      if (replicas.length > 0 && ++count >= CONTROLLER_LIMITS.recoveredAtOnceMax) break;
    }
    return wanted;
  }

  async #compare(image: MetadataImage, wanted: ReadonlyMap<number, readonly TopicPartition[]>): Promise<ComparedLogs> {
    const ends = new Map<string, (ReplicaLogEnd & { readonly brokerEpoch: number })[]>();
    const partitions = new Map<string, TopicPartition>();
    const ask = async ([brokerId, asked]: readonly [number, readonly TopicPartition[]]): Promise<void> => {
      const brokerEpoch = image.broker(brokerId)?.epoch ?? -1;
      for (const log of await this.#logsOf(image, brokerId, asked)) {
        if (log.lastEpoch === undefined) continue;
        const { topicPartition, lastEpoch, logEndOffset: endOffset } = log;
        const name = topicPartitionName(topicPartition);
        partitions.set(name, topicPartition);
        ends.set(name, [...(ends.get(name) ?? []), { brokerId, brokerEpoch, lastEpoch, endOffset }]);
      }
    };
    await Promise.all([...wanted].map(ask));
    return { partitions: [...partitions.values()], ends };
  }

  /** Nothing when the broker does not answer: it is asked again. */
  async #logsOf(
    image: MetadataImage,
    brokerId: number,
    partitions: readonly TopicPartition[],
  ): Promise<readonly ReplicaLogState[]> {
    const { connector, config } = this.#controller.options;
    const listenerName = config.server.string('inter.broker.listener.name');
    const listener = image.broker(brokerId)?.listeners.find(({ name }) => name === listenerName);
    if (listener === undefined) return [];
    const channel = connector.connect({ host: listener.host, port: listener.port }, 'recovery');
    const request = describeReplicaLogsRpc.encodeRequest({ partitions });
    const timeoutMs = CONTROLLER_LIMITS.recoveryCallTimeoutMs;
    const outcome = await channel.unary(describeReplicaLogsRpc.method, request, { timeoutMs });
    channel.close();
    return outcome.ok ? describeReplicaLogsRpc.decodeResponse(outcome.value).logs : [];
  }

  async #elect({ partitions, ends }: ComparedLogs): Promise<void> {
    const controller = this.#controller;
    const names: string[] = [];
    const outcome = await controller.submit(
      (image) => {
        const rulesOf = partitionRules(image, controller.defaults);
        const records = partitions.flatMap((topicPartition) => {
          const { topic: name, partition: partitionId } = topicPartition;
          const topic = image.topicByName(name);
          const state = topic?.partition(partitionId);
          if (topic === undefined || state === undefined) return [];
          // A broker that was started anew since may have less than it said.
          const valid = (ends.get(topicPartitionName(topicPartition)) ?? []).filter(
            ({ brokerId, brokerEpoch }) => image.broker(brokerId)?.epoch === brokerEpoch,
          );
          const record = recoverLeader({ topicId: topic.id, partitionId, state }, valid, rulesOf(name));
          if (record === undefined) return [];
          names.push(`${topicPartitionName(topicPartition)} to ${record.leader}`);
          return [record];
        });
        return decide(records, undefined);
      },
      { operation: 'elect leaders by comparing logs' },
    );
    if (names.length === 0 || !outcome.ok) return;
    this.#elections += names.length;
    controller.options.platform.logger.warn('elected leaders by comparing logs', {
      elections: names.length,
      partitions: names.slice(0, NAMES_MAX),
    });
  }
}
