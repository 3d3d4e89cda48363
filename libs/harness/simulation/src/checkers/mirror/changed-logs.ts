import type { PartitionLog } from '@milena/log-store';
import { NO_EPOCH, offset } from '@milena/model';
import type { BatchView } from '@milena/record-batch';
import type { BrokerNode } from '../../nodes/broker-node';
import { newestBatchesFirst } from '../../read-log';
import type { World } from '../../world';

/** The state of a replica at one moment. */
export interface ReplicaView {
  readonly host: string;
  readonly logStart: number;
  readonly logEnd: number;
  /** Returns the leader epoch of the record at an offset; -1 if the log does not know it. */
  epochAt(at: number): number;
  /** The batches that the log has gained since the last view, oldest first. After a restart or a truncation, all of them. */
  readonly appended: readonly BatchView[];
  /** Undefined unless the broker's own metadata makes it the leader. */
  readonly leader: LeaderView | undefined;
}

/** The state of a replica that considers itself the leader. */
export interface LeaderView {
  readonly epoch: number;
  readonly highWatermark: number;
  /** False while a restarted broker may still see the leadership of its former incarnation. */
  readonly isServing: boolean;
}

/** Options of `ChangedLogs`. */
export interface ChangedLogsOptions {
  readonly world: World;
  readonly brokers: readonly BrokerNode[];
  /** Returns the checker of a log's partition; undefined if the partition is not checked. */
  historyOf(log: PartitionLog): { observe(replica: ReplicaView): void } | undefined;
}

/** A replica at its last view. The leader epoch and the high watermark are -1 for a follower. */
interface SeenLog {
  readonly logStart: number;
  readonly logEnd: number;
  readonly truncations: number;
  readonly epoch: number;
  readonly highWatermark: number;
  readonly isServing: boolean;
}

/**
 * Shows every change of a cluster's replicas to the history of their partition. A broker is inspected after each event in
 * which it sent a message, because nothing else can depend on its state.
 */
export class ChangedLogs {
  readonly #seen = new WeakMap<PartitionLog, SeenLog>();
  readonly #active = new Set<string>();

  constructor(private readonly options: ChangedLogsOptions) {
    options.world.onSend((host) => this.#active.add(host));
  }

  /** Call it after each event. */
  check(): void {
    if (this.#active.size === 0) return;
    for (const broker of this.options.brokers) if (this.#active.has(broker.host)) this.checkNow(broker);
    this.#active.clear();
  }

  /** Inspects one broker, also in the middle of an event. */
  checkNow(broker: BrokerNode): void {
    for (const log of broker.replicas()) {
      const history = this.options.historyOf(log);
      if (history === undefined || log.failure !== undefined) continue;
      const before = this.#seen.get(log);
      const now = look(broker, log);
      if (before !== undefined && isSame(before, now)) continue;
      this.#seen.set(log, now);
      const { logStart, logEnd, truncations, ...leader } = now;
      history.observe({
        host: broker.host,
        logStart,
        logEnd,
        epochAt: (at) => (at < 0 ? NO_EPOCH : log.epochAt(offset(at))),
        appended: batchesFrom(broker, log, before?.truncations === truncations ? before.logEnd : 0),
        leader: leader.epoch < 0 ? undefined : leader,
      });
    }
  }
}

function look(broker: BrokerNode, log: PartitionLog): SeenLog {
  const { topicId = '', topicPartition, logStartOffset: logStart, logEndOffset: logEnd, truncations } = log;
  const state = broker.image()?.partition(topicId, topicPartition.partition);
  const isLeader = state?.leader === broker.nodeId;
  const epoch = isLeader ? state.leaderEpoch : -1;
  const highWatermark = isLeader ? (broker.highWatermark(topicPartition) ?? 0) : -1;
  return { logStart, logEnd, truncations, epoch, highWatermark, isServing: broker.isServing };
}

function isSame(left: SeenLog, right: SeenLog): boolean {
  const isSameLog =
    left.logEnd === right.logEnd && left.logStart === right.logStart && left.truncations === right.truncations;
  return (
    isSameLog &&
    left.epoch === right.epoch &&
    left.highWatermark === right.highWatermark &&
    left.isServing === right.isServing
  );
}

function batchesFrom({ machine }: BrokerNode, log: PartitionLog, from: number): readonly BatchView[] {
  const batches: BatchView[] = [];
  if (log.logEndOffset <= from) return batches;
  for (const batch of newestBatchesFirst(machine.filesAt(log.dir), log.dir)) {
    if (batch.header.nextOffset <= from) break;
    batches.push(batch);
  }
  return batches.reverse();
}
