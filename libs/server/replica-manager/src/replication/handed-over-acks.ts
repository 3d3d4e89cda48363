import type { BrokerConfig, BrokerPeers } from '@milena/broker-lifecycle';
import { offsetForLeaderEpochRpc } from '@milena/cluster-protocol';
import type { MetadataImage } from '@milena/metadata';
import { groupBy, minOffset, NO_EPOCH, NO_NODE, offset, type Offset } from '@milena/model';
import { BackgroundTask, type TaskPlatform } from '@milena/platform';
import type { ReplicaEpochEndResponse } from '@milena/replication';
import { STALL_CHECKS_PER_TIMEOUT } from '../log-dirs/stall-detector';
import type { Partition } from '../partition/partition';
import type { EndedLeadership } from '../replica/partition-events';

const POLL_MS = 20;
const CALL_TIMEOUT_MS = 500;
/** The time for an election, for the new leader's followers to fetch, and for one change of the ISR. */
const COMMIT_MS_MAX = 2_000;

export interface HandedOverAcksOptions extends TaskPlatform {
  readonly config: BrokerConfig;
  readonly peers: Pick<BrokerPeers, 'call' | 'close'>;
  readonly image: () => MetadataImage;
  readonly brokerEpoch: () => number;
}

interface Handover extends EndedLeadership {
  readonly partition: Partition;
  readonly deadlineMs: number;
}

/**
 * The produce requests that were still waiting when their leadership ended. The new leader may have their records, which a
 * retry would duplicate. They succeed once that leader has committed the records, and fail if it lacks them, cannot be
 * reached, or takes too long. The local log is not used, because it may be stalled, offline or removed.
 */
export class HandedOverAcks {
  readonly #task: BackgroundTask;
  /** The produce purgatory bounds their number. */
  readonly #handovers = new Set<Handover>();
  /** The leaders with a request in flight. One that hangs must not delay the others. */
  readonly #calling = new Set<number>();
  readonly #waitMs: number;

  constructor(private readonly options: HandedOverAcksOptions) {
    this.#task = new BackgroundTask(options, { name: 'handed-over-acks', run: () => this.#poll() });
    // A stalled broker holds back the new leader's high watermark until its next check has reported the stall.
    this.#waitMs = COMMIT_MS_MAX + options.config.server.number('log.dir.stall.timeout.ms') / STALL_CHECKS_PER_TIMEOUT;
  }

  /** Takes over the requests of a leadership that has ended. */
  add(partition: Partition, ended: EndedLeadership): void {
    const handover = { ...ended, partition, deadlineMs: this.options.clock.monotonicMs() + this.#waitMs };
    if (this.#task.isClosed || this.#successor(handover) === undefined) return ended.acks.fail(ended.error);
    this.#handovers.add(handover);
    this.#task.trigger();
  }

  /** Fails the waiting requests, and all that are added later. */
  close(): void {
    this.#task.close();
    this.options.peers.close();
    for (const handover of this.#handovers) this.#fail(handover);
  }

  /** Returns the new leader; `pending` while the controller has yet to elect one; undefined if none is to be expected. */
  #successor({ partition: { topicId, topicPartition }, leaderEpoch, error }: Handover) {
    const state = this.options.image().partition(topicId, topicPartition.partition);
    if (state === undefined || state.leader === NO_NODE) return undefined;
    if (state.leader !== this.options.config.nodeId) return state;
    const hasFailed = error === 'KAFKA_STORAGE_ERROR' && state.leaderEpoch === leaderEpoch;
    return hasFailed && state.isr.length > 1 ? 'pending' : undefined;
  }

  #poll(): void {
    const nowMs = this.options.clock.monotonicMs();
    const byLeader = new Map<number, Handover[]>();
    for (const handover of this.#handovers) {
      handover.acks.prune();
      const successor = this.#successor(handover);
      if (successor === undefined || handover.acks.size === 0 || nowMs >= handover.deadlineMs) this.#fail(handover);
      else if (successor !== 'pending' && !this.#calling.has(successor.leader)) {
        const siblings = byLeader.get(successor.leader) ?? [];
        siblings.push(handover);
        byLeader.set(successor.leader, siblings);
      }
    }
    for (const [leader, handovers] of byLeader) void this.#query(leader, handovers);
    if (this.#handovers.size > 0) this.#task.trigger(POLL_MS);
  }

  async #query(leader: number, handovers: readonly Handover[]): Promise<void> {
    const { config, peers, brokerEpoch } = this.options;
    const queries = handovers.map(({ partition: { topicId, topicPartition }, leaderEpoch }) => {
      return { topicId, partition: topicPartition.partition, currentLeaderEpoch: NO_EPOCH, leaderEpoch };
    });
    const request = { clusterId: config.clusterId, replicaId: config.nodeId, brokerEpoch: brokerEpoch() as Offset };
    this.#calling.add(leader);
    const response = await peers.call(
      leader,
      offsetForLeaderEpochRpc,
      { ...request, queries },
      { timeoutMs: CALL_TIMEOUT_MS },
    );
    this.#calling.delete(leader);
    // The wire format groups the results by topic. Those of one partition keep the order of their queries.
    const results = groupBy(response.ok ? response.value.responses : [], (each) => keyOf(each.topicId, each.partition));
    for (const handover of handovers) {
      const { topicId, topicPartition } = handover.partition;
      this.#settle(handover, results.get(keyOf(topicId, topicPartition.partition))?.shift());
    }
  }

  #settle(handover: Handover, result: ReplicaEpochEndResponse['responses'][number] | undefined): void {
    // The new leader may not have applied its election yet.
    if (result?.error === 'NOT_LEADER_OR_FOLLOWER') return;
    if (result?.highWatermark === undefined || result.leaderEpoch !== handover.leaderEpoch) return this.#fail(handover);
    // Both logs have records of this epoch, so they are identical up to its end in the new leader's.
    const endOffset = offset(result.endOffset);
    handover.acks.reached(minOffset(endOffset, result.highWatermark));
    if (!handover.acks.waitsWithin(endOffset)) this.#fail(handover);
  }

  #fail(handover: Handover): void {
    this.#handovers.delete(handover);
    handover.acks.fail(handover.error);
  }
}

function keyOf(topicId: string, partition: number): string {
  return `${topicId}:${partition}`;
}
