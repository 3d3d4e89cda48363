import type { PartitionLog } from '@milena/log-store';
import { offset, type Uuid } from '@milena/model';
import type { Disk } from '@milena/platform';
import type { BrokerNode } from '../../nodes/broker-node';
import { newestBatchesFirst } from '../../read-log';
import type { World } from '../../world';
import { TIERING, type FoundBatch, type PartitionHistory } from './partition-history';
import { batchText } from '../batch-chain';
import type { WrittenBatch } from './written-batch';

/** The parts of a replica's log that the checker reads. */
type TieredLog = Pick<
  PartitionLog,
  | 'topicId'
  | 'topicPartition'
  | 'dir'
  | 'failure'
  | 'logStartOffset'
  | 'localLogStartOffset'
  | 'logEndOffset'
  | 'truncations'
  | 'epochAt'
>;

/** The parts of a broker that the checker reads. */
interface TieredBroker extends Pick<BrokerNode, 'nodeId' | 'host' | 'image' | 'highWatermark'> {
  readonly machine: { filesAt(path: string): Disk };
  replicas(): readonly TieredLog[];
}

/** Options of `TieredReplicas`. */
export interface TieredReplicasOptions {
  readonly world: World;
  readonly brokers: readonly TieredBroker[];
  /** Returns the history of a partition; undefined if its topic is not tiered or has been deleted. */
  historyOf(topicId: Uuid, partition: number): PartitionHistory | undefined;
}

/** The offsets that a replica has on its disk. */
export interface LocalRange {
  readonly localStart: number;
  readonly end: number;
}

/** A replica's log at the last check. */
interface SeenLog {
  logStart: number;
  localStart: number;
  end: number;
  truncations: number;
  last: WrittenBatch | undefined;
}

/**
 * Records what the brokers append to tiered partitions, from their files, and checks what they delete (TS3, TS4). Every
 * broker is inspected after each event, even if it sent no message: a leader that is alone in the ISR can append a batch
 * with an old timestamp, commit it and delete it by retention between two messages.
 */
export class TieredReplicas {
  readonly #seen = new WeakMap<TieredLog, SeenLog>();
  /** The log that each broker had last, by node id. */
  readonly #latest = new WeakMap<PartitionHistory, Map<number, SeenLog>>();

  constructor(private readonly options: TieredReplicasOptions) {}

  /** Call it after each event. */
  check(): void {
    for (const broker of this.options.brokers) this.checkNow(broker);
  }

  /** Inspects one broker, also in the middle of an event. */
  checkNow(broker: TieredBroker): void {
    for (const log of broker.replicas()) {
      const { topicId, topicPartition } = log;
      const history = topicId && this.options.historyOf(topicId, topicPartition.partition);
      if (!history || log.failure !== undefined) continue;
      const seen = this.#seen.get(log) ?? this.#track(log, history, broker.nodeId);
      const state = broker.image()?.partition(topicId, topicPartition.partition);
      const isLeader = state?.leader === broker.nodeId;
      const { logEndOffset: end, logStartOffset: logStart, localLogStartOffset: localStart, truncations } = log;
      if (end !== seen.end || truncations !== seen.truncations) seen.last = this.#readNewBatches(broker, log, history);
      if (isLeader && seen.last !== undefined) {
        history.led(state.leaderEpoch, seen.last, {
          highWatermark: broker.highWatermark(topicPartition) ?? 0,
          logStart,
        });
      }
      if (logStart !== seen.logStart || localStart !== seen.localStart) {
        this.#checkStarts(broker, log, history);
        this.#markRestart(log, seen, isLeader);
      }
      seen.logStart = logStart;
      seen.localStart = localStart;
      seen.end = end;
      seen.truncations = truncations;
    }
  }

  /** Returns what these brokers have on their disks, or had when they last ran. */
  localRanges(history: PartitionHistory, nodeIds: readonly number[]): readonly LocalRange[] {
    return nodeIds.flatMap((nodeId) => this.#latest.get(history)?.get(nodeId) ?? []);
  }

  #track(log: TieredLog, history: PartitionHistory, nodeId: number): SeenLog {
    const seen = {
      logStart: 0,
      localStart: 0,
      end: -1,
      truncations: 0,
      last: undefined,
    };
    this.#seen.set(log, seen);
    this.#latest.set(history, (this.#latest.get(history) ?? new Map<number, SeenLog>()).set(nodeId, seen));
    return seen;
  }

  /** Adds the batches at the end of a log that the history lacks, and returns the last batch of the log. */
  #readNewBatches(broker: TieredBroker, log: TieredLog, history: PartitionHistory): WrittenBatch | undefined {
    const { logEndOffset: end, localLogStartOffset: localStart } = log;
    if (end === localStart) return history.batchBefore(end);
    // The usual case on a follower. P4 compares its files with the leader's.
    let last = history.find(end, log.epochAt(offset(end - 1)));
    if (last !== undefined) return last;
    const unknown: FoundBatch[] = [];
    for (const found of newestBatchesFirst(broker.machine.filesAt(log.dir), log.dir)) {
      last = history.find(found.header.nextOffset, found.header.partitionLeaderEpoch);
      if (last?.bytes.equals(found.bytes) === false) {
        history.report('P4 log matching', `${broker.host} has other bytes in ${batchText(found)}`);
      }
      if (last !== undefined) break;
      unknown.unshift(found);
    }
    last ??= history.batchBefore(unknown[0]?.header.baseOffset ?? end);
    for (const found of unknown) last = history.appended(found, last, log.logStartOffset);
    return last;
  }

  #checkStarts({ host }: TieredBroker, log: TieredLog, history: PartitionHistory): void {
    const { logStartOffset: logStart, localLogStartOffset: localStart } = log;
    if (!history.isPossibleLogStart(logStart)) {
      history.report(TIERING.retention, `${host} has log start offset ${logStart}, past records that must be retained`);
    } else if (localStart > history.remoteEnd && !history.isPossibleLogStart(localStart)) {
      const text = `the local log of ${host} starts at ${localStart}, but the remote log ends at ${history.remoteEnd}`;
      history.report(TIERING.localCopy, text);
    }
  }

  #markRestart(log: TieredLog, seen: SeenLog, isLeader: boolean): void {
    const { world } = this.options;
    if (log.localLogStartOffset <= log.logStartOffset || seen.end < 0) return;
    if (log.truncations === seen.truncations && log.localLogStartOffset <= seen.end) {
      world.mark('local retention deleted a segment');
    } else if (!isLeader) world.mark('a follower restarted its log in the remote log');
    else if (seen.end === 0) world.mark('an empty leader restarted at the remote end');
    else if (seen.end < log.localLogStartOffset) world.mark('a leader that was behind restarted at the remote end');
    else world.mark('a leader that had diverged restarted at the remote end');
  }
}
