import { decide, partitionRules, recoverLeader, replicasToCompare } from '@milena/controller';
import type { MetadataRecord } from '@milena/metadata';
import { NO_NODE, topicPartitionName, type TopicPartition } from '@milena/model';
import { BackgroundTask } from '@milena/platform';
import { CONTROLLER_LIMITS } from './controller-server-options';
import type { ActingController } from './acting-controller';
import { OfflinePartitionsLog } from './offline-partitions-log';
import { ReplicaLogReports, type LogComparison } from './replica-log-reports';
import { eventTrace } from './tracing/event-trace';

const NAMES_MAX = 10;

/**
 * Elects leaders for offline partitions that have no active replica in their ISR or ELR, as after a power failure. It requests
 * the log ends of the active replicas and lets `recoverLeader` choose (decision 35). It logs the partitions that stay offline.
 * It runs after metadata changes that can make such an election possible, and repeats while there are logs to compare.
 */
export class LeaderRecovery {
  readonly #offlineLog = new OfflinePartitionsLog();
  readonly #reports: ReplicaLogReports;
  /** Since when the logs of each partition have been requested without an election, by partition name. */
  #comparedSinceMs = new Map<string, number>();
  /** A trigger never postpones a run, so a steady stream of metadata changes cannot keep a partition offline. */
  readonly #task: BackgroundTask;
  #isRunning = false;
  /** Incremented when this controller stops being active, which ends the run in progress. */
  #generation = 0;
  #elections = 0;

  constructor(private readonly controller: ActingController) {
    const { platform, onFatal } = controller.options;
    this.#reports = new ReplicaLogReports(controller);
    this.#task = new BackgroundTask(platform, { name: 'leader-recovery', run: () => void this.#run().catch(onFatal) });
  }

  /** The number of leaders that this node has elected by comparing logs. */
  get elections(): number {
    return this.#elections;
  }

  start(): void {
    this.#task.trigger(CONTROLLER_LIMITS.recoveryRetryMs);
  }

  stop(): void {
    this.#generation += 1;
    this.#comparedSinceMs.clear();
    this.#reports.clear();
    this.#task.stop();
  }

  /** Schedules a run if one of the appended records can make an election possible. */
  noteAppended(records: readonly MetadataRecord[]): void {
    if (records.some(mayAllowElection)) this.#task.trigger(CONTROLLER_LIMITS.recoveryDelayMs);
  }

  async #run(): Promise<void> {
    if (this.#isRunning) return this.#task.trigger(CONTROLLER_LIMITS.recoveryDelayMs);
    const generation = this.#generation;
    const comparisons = this.#comparisons();
    const nowMs = this.controller.nowMs();
    const names = comparisons.map(topicPartitionName);
    this.#comparedSinceMs = new Map(names.map((name) => [name, this.#comparedSinceMs.get(name) ?? nowMs]));
    if (comparisons.length === 0) this.#reports.clear();
    else {
      this.#isRunning = true;
      await this.#reports.request(comparisons);
      const { recoveredAtOnceMax } = CONTROLLER_LIMITS;
      for (let from = 0; from < comparisons.length && generation === this.#generation; from += recoveredAtOnceMax) {
        await this.#elect(comparisons.slice(from, from + recoveredAtOnceMax));
      }
      this.#isRunning = false;
      if (generation !== this.#generation) return;
      this.#task.trigger(CONTROLLER_LIMITS.recoveryRetryMs);
    }
    this.#offlineLog.update(this.controller.options.platform.logger, this.controller.latestImage);
  }

  #comparisons(): readonly LogComparison[] {
    const { latestImage, defaults } = this.controller;
    const rulesOf = partitionRules(latestImage, defaults);
    return [...latestImage.hostedPartitions(NO_NODE, 'leader')].flatMap(({ topic: { name }, partition, state }) => {
      const brokerIds = replicasToCompare(state, rulesOf(name));
      return brokerIds.length === 0 ? [] : [{ topic: name, partition, brokerIds }];
    });
  }

  /**
   * Whether to stop waiting for logs. A broker that has died is fenced within a session timeout, which ends the comparison. One
   * that stays active for twice as long without reporting its log cannot be reached, for example because of a firewall.
   */
  #isOverdue(partition: TopicPartition): boolean {
    const nowMs = this.controller.nowMs();
    const sinceMs = this.#comparedSinceMs.get(topicPartitionName(partition)) ?? nowMs;
    return nowMs - sinceMs >= 2 * this.controller.sessions.sessionTimeoutMs;
  }

  async #elect(comparisons: readonly LogComparison[]): Promise<void> {
    const controller = this.controller;
    const names: string[] = [];
    const event = eventTrace(controller.options.platform.tracer, { name: 'leader recovery' });
    const outcome = await controller.submit(
      (image) => {
        const rulesOf = partitionRules(image, controller.defaults);
        const records = comparisons.flatMap((comparison) => {
          const { topic: name, partition: partitionId } = comparison;
          const topic = image.topicByName(name);
          const state = topic?.partition(partitionId);
          if (topic === undefined || state === undefined) return [];
          const logs = this.#reports.logsOf(image, comparison);
          const isOverdue = this.#isOverdue(comparison);
          const record = recoverLeader({ topicId: topic.id, partitionId, state }, { logs, isOverdue }, rulesOf(name));
          if (record === undefined) return [];
          names.push(`${topicPartitionName(comparison)} to ${record.leader}`);
          return [record];
        });
        return decide(records, undefined);
      },
      { operation: 'elect leaders by comparing logs', event },
    );
    if (names.length === 0 || !outcome.ok) return;
    this.#elections += names.length;
    controller.options.platform.logger.warn(
      'elected leaders for offline partitions by comparing replica logs; unclean ones are also logged separately',
      {
        elections: names.length,
        partitions: names.slice(0, NAMES_MAX),
      },
    );
  }
}

function mayAllowElection(record: MetadataRecord): boolean {
  if (record.type === 'PartitionChangeRecord') return record.leader === NO_NODE || record.directories !== undefined;
  return record.type === 'BrokerRegistrationChangeRecord' || record.type === 'ConfigRecord';
}
