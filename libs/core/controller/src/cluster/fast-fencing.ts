import {
  isActiveBroker,
  machineLookup,
  machineOf,
  type BrokerRegistration,
  type MetadataImage,
  type MetadataRecord,
} from '@milena/metadata';
import { meetsMinIsr } from '@milena/model';
import type { ControllerDefaults } from '../controller-defaults';
import { MIN_ISR_KEY, minInsyncReplicasOf } from '../partitions/partition-rules';

/** The responsive members that every ISR of a broker must retain if the broker is fenced early, at the least. */
const REMAINING_ISR_MIN = 2;
/** A lost connection divides `broker.fast.fencing.timeout.ms` by this. */
export const LOST_CONNECTION_DIVISOR = 10;
/** A broker is silent only after this multiple of the longest recent gap between its heartbeats. */
const GAP_MULTIPLE = 3;

export interface FastFencingOptions {
  /** `broker.fast.fencing.timeout.ms`; 0 disables fast fencing. */
  readonly timeoutMs: number;
  /** `broker.fast.fencing.backoff.ms`, which is also how long a gap between heartbeats counts as recent. */
  readonly backoffMs: number;
  /** Interval at which the caller calls `tick`. */
  readonly tickMs: number;
  /** Offset of the last metadata record when this controller became active. */
  readonly startOffset: number;
  readonly defaults: Pick<ControllerDefaults, 'minInsyncReplicas'>;
}

/** What a heartbeat says about fast fencing. */
export interface FencingHeartbeat {
  readonly sequence: number;
  readonly hasConsented: boolean;
  /** Offset of the last metadata record that the broker has applied. */
  readonly metadataOffset: number;
  /** The `min.insync.replicas` that the broker applies to topics that do not set it. */
  readonly minInsyncReplicas: number;
}

/** A broker to fence before its session expires, and the timeout that has elapsed. */
export interface SilentBroker {
  readonly broker: BrokerRegistration;
  readonly cause: 'missed heartbeats' | 'connection lost';
}

type Registration = Pick<BrokerRegistration, 'id' | 'epoch'>;

/** What this controller knows of one registration. Times are running times unless noted. */
interface HeartbeatHistory {
  readonly brokerEpoch: number;
  heartbeatMs: number;
  /** Highest sequence number received. A delayed heartbeat must not restore a consent that a later one withdrew. */
  sequence: number;
  /** Monotonic time until which the broker's consent holds; -Infinity without a consent. */
  consentEndMs: number;
  /** A consent counts only from a broker that has applied the metadata up to this offset. */
  consentOffsetMin: number;
  minInsyncReplicas: number;
  /** When the broker's connection was lost, if there has been no sign of life since. */
  lostMs: number | undefined;
  /** The first heartbeat after a reset is no sign of life, because the broker may have sent it before it was killed. */
  mayHeartbeatPrecedeReset: boolean;
  fencedMs: number;
  /** The gaps between heartbeats that may extend the timeout, longest first, and when each ended. */
  longGaps: readonly { readonly gapMs: number; readonly endMs: number }[];
}

/**
 * The rule for fencing a broker before its session expires (decision 69): the broker has consented, it is silent, and
 * its ISRs can do without it. The rule is safe if the broker is in fact alive, so a lost connection need not prove
 * anything: it only shortens the timeout.
 *
 * One instance serves one controller epoch. It measures running time, to which a pause of the controller adds at most
 * two ticks: heartbeats that the controller could not read do not count as missed.
 */
export class FastFencing {
  readonly #brokers = new Map<number, HeartbeatHistory>();
  #runningMs = 0;
  #tickedAtMs: number;
  /** The latest running time at which most machines were silent. */
  #isolatedMs = -Infinity;

  constructor(
    private readonly options: FastFencingOptions,
    nowMs: number,
  ) {
    this.#tickedAtMs = nowMs;
  }

  /** Advances the running time. `nowMs` is the monotonic time. */
  tick(nowMs: number): void {
    this.#runningMs = this.#runningAt(nowMs);
    this.#tickedAtMs = nowMs;
  }

  /** Records a heartbeat. Returns the running time in milliseconds since the registration's previous one, if any. */
  heartbeat(broker: Registration, heartbeat: FencingHeartbeat, nowMs: number): number | undefined {
    const previousMs = this.#historyOf(broker)?.heartbeatMs;
    const history = this.#historyOf(broker) ?? this.#beginHistory(broker);
    history.heartbeatMs = this.#runningAt(nowMs);
    if (!history.mayHeartbeatPrecedeReset) history.lostMs = undefined;
    history.mayHeartbeatPrecedeReset = false;
    const gapMs = previousMs === undefined ? undefined : history.heartbeatMs - previousMs;
    if (gapMs !== undefined && gapMs * GAP_MULTIPLE > this.options.timeoutMs) {
      const longer = this.#recentGaps(history).filter((earlier) => earlier.gapMs > gapMs);
      history.longGaps = [...longer, { gapMs, endMs: history.heartbeatMs }];
    }
    if (heartbeat.sequence > history.sequence) {
      const counts = heartbeat.hasConsented && heartbeat.metadataOffset >= history.consentOffsetMin;
      history.sequence = heartbeat.sequence;
      history.consentEndMs = counts ? Infinity : -Infinity;
      history.minInsyncReplicas = heartbeat.minInsyncReplicas;
    }
    return gapMs;
  }

  /**
   * Takes over the consent of a broker on the previous controller's machine, until the monotonic time `endMs`. Its
   * connection counts as lost, because the voters have just given up on that controller. A broker in another process may
   * have survived it, and gets half of the timeout to find this controller.
   */
  inheritConsent(broker: Registration, endMs: number, { isSameProcess }: { readonly isSameProcess: boolean }): void {
    const { timeoutMs } = this.options;
    const history = this.#beginHistory(broker);
    history.consentEndMs = endMs;
    history.lostMs = this.#runningMs + (isSameProcess ? 0 : timeoutMs / 2 - timeoutMs / LOST_CONNECTION_DIVISOR);
  }

  /** Whether the registration's consent holds. */
  hasConsented(broker: Registration): boolean {
    return (this.#historyOf(broker)?.consentEndMs ?? -Infinity) > this.#tickedAtMs;
  }

  /** Shortens the timeout of a broker whose connection was reset, until `connectionRestored` or its second heartbeat. */
  connectionLost(broker: Registration, nowMs: number): void {
    const history = this.#historyOf(broker);
    if (history === undefined) return;
    history.lostMs ??= this.#runningAt(nowMs);
    history.mayHeartbeatPrecedeReset = true;
  }

  connectionRestored(brokerId: number): void {
    const history = this.#brokers.get(brokerId);
    if (history !== undefined) history.lostMs = undefined;
  }

  /**
   * Voids the consent of each broker that succeeds a leader without consent. The new leader may hold the only live copy
   * of records written with acks=1, and its consent did not cover those. `records` turned `before` into `after`.
   */
  noteAppended(records: readonly MetadataRecord[], before: MetadataImage, after: MetadataImage): void {
    for (const record of records) {
      if (record.type !== 'PartitionChangeRecord' || record.leader === undefined) continue;
      const history = this.#brokers.get(record.leader);
      const state = before.topicById(record.topicId)?.partition(record.partitionId);
      if (history === undefined || state === undefined || state.leader === record.leader) continue;
      const predecessor = before.broker(state.leader);
      if (predecessor !== undefined && this.hasConsented(predecessor)) continue;
      history.consentEndMs = -Infinity;
      history.consentOffsetMin = after.provenance.offset;
    }
  }

  /** Returns the brokers to fence now, and starts their backoff. The ISRs can do without all of them together. */
  takeSilentBrokers(image: MetadataImage): readonly SilentBroker[] {
    const { timeoutMs, backoffMs } = this.options;
    if (timeoutMs === 0) return [];
    const unfenced = image.brokers().filter(({ fenced }) => !fenced);
    const responsive = unfenced.filter((broker) => this.#isResponsive(broker));
    // If most machines are silent, the controller is more likely to be isolated than they are to have failed.
    if (new Set(responsive.map(machineOf)).size * 2 < new Set(unfenced.map(machineOf)).size)
      this.#isolatedMs = this.#runningMs;
    // After an isolation, the heartbeats do not all return at the same moment.
    if (this.#runningMs - this.#isolatedMs < timeoutMs) return [];
    const silent: SilentBroker[] = [];
    for (const broker of unfenced) {
      const history = this.#historyOf(broker);
      if (history === undefined || !this.hasConsented(broker)) continue;
      const cause = this.#elapsedTimeout(history);
      if (cause === undefined || this.#runningMs - history.fencedMs < backoffMs) continue;
      if (!this.#isReplaceable(image, broker.id, responsive)) continue;
      history.fencedMs = this.#runningMs;
      silent.push({ broker, cause });
    }
    return silent;
  }

  #elapsedTimeout(history: HeartbeatHistory): SilentBroker['cause'] | undefined {
    const { heartbeatMs, lostMs } = history;
    const { timeoutMs } = this.options;
    if (this.#runningMs - (lostMs ?? Infinity) >= timeoutMs / LOST_CONNECTION_DIVISOR) return 'connection lost';
    const silentMs = this.#runningMs - heartbeatMs;
    if (silentMs < timeoutMs) return undefined;
    // Late heartbeats are a sign of overload, to which the leader and ISR changes of a needless fencing would add.
    const isUnusual = this.#recentGaps(history).every(({ gapMs }) => silentMs >= gapMs * GAP_MULTIPLE);
    return isUnusual ? 'missed heartbeats' : undefined;
  }

  #recentGaps({ longGaps }: HeartbeatHistory): HeartbeatHistory['longGaps'] {
    return longGaps.filter(({ endMs }) => this.#runningMs - endMs < this.options.backoffMs);
  }

  /** A broker's silence counts from the start of this epoch at the earliest. */
  #isResponsive(broker: BrokerRegistration): boolean {
    const history = this.#historyOf(broker);
    return history?.lostMs === undefined && this.#runningMs - (history?.heartbeatMs ?? 0) < this.options.timeoutMs / 2;
  }

  /**
   * Whether every ISR that contains the broker has max(2, min.insync.replicas) other members that respond and can lead.
   * With fewer than min.insync.replicas, acks=all would fail after the append while Kafka still waits, and the retries
   * of a producer without idempotence would be duplicates. With one, acks=all would be acknowledged with a single copy.
   * As on the leader, the members must also be on that many machines, if the replicas are.
   */
  #isReplaceable(image: MetadataImage, brokerId: number, responsive: readonly BrokerRegistration[]): boolean {
    const successors = new Set<number>();
    let ofBrokers = 1;
    for (const broker of responsive.filter(isActiveBroker)) {
      const history = this.#historyOf(broker);
      if (history === undefined) continue;
      successors.add(broker.id);
      ofBrokers = Math.max(ofBrokers, history.minInsyncReplicas);
    }
    const machines = machineLookup(image);
    const requiredByTopic = new Map<string, number>();
    for (const { topic, state } of image.hostedPartitions(brokerId)) {
      if (!state.isr.includes(brokerId)) continue;
      const required = requiredByTopic.get(topic.name) ?? this.#requiredMembers(image, topic.name, ofBrokers);
      requiredByTopic.set(topic.name, required);
      const isr = state.isr.filter((id) => successors.has(id));
      if (isr.length < required || !meetsMinIsr({ ...state, isr }, required, machines)) return false;
    }
    return true;
  }

  /** Leaders enforce their own min.insync.replicas (`ofBrokers`) on a topic that does not set it. */
  #requiredMembers(image: MetadataImage, topic: string, ofBrokers: number): number {
    const isSet = image.configValue({ type: 'TOPIC', name: topic }, MIN_ISR_KEY) !== undefined;
    return Math.max(REMAINING_ISR_MIN, minInsyncReplicasOf(image, topic, this.options.defaults), isSet ? 1 : ofBrokers);
  }

  #runningAt(nowMs: number): number {
    return this.#runningMs + Math.min(nowMs - this.#tickedAtMs, 2 * this.options.tickMs);
  }

  #historyOf({ id, epoch }: Registration): HeartbeatHistory | undefined {
    const history = this.#brokers.get(id);
    return history?.brokerEpoch === epoch ? history : undefined;
  }

  #beginHistory({ id, epoch }: Registration): HeartbeatHistory {
    const history = {
      brokerEpoch: epoch,
      heartbeatMs: this.#runningMs,
      sequence: 0,
      consentEndMs: -Infinity,
      consentOffsetMin: this.options.startOffset,
      minInsyncReplicas: 1,
      lostMs: undefined,
      mayHeartbeatPrecedeReset: false,
      fencedMs: -Infinity,
      longGaps: [],
    };
    this.#brokers.set(id, history);
    return history;
  }
}
