import type { MetadataImage, PartitionState } from '@milena/metadata';
import { topicPartitionName, type Offset, type TopicPartition, type Uuid } from '@milena/model';
import type { PartitionLog } from '@milena/log-store';
import { configured, configuredMinIsr } from '../configured';
import type { BatchMark } from '../read-log';
import type { World } from '../world';

/** What is looked at of a replica's log. */
export type ReplicaLog = Pick<
  PartitionLog,
  'topicPartition' | 'topicId' | 'logEndOffset' | 'recoveryPoint' | 'epochAt'
>;

/** A broker as somebody sees it who can look into it. */
export interface WatchedBroker {
  readonly nodeId: number;
  readonly host: string;
  /** After a sync that failed it is not believed what it says of its syncs. */
  readonly machine: { readonly hasFailedSync: boolean };
  /** Epoch of the registration that its present life goes by; undefined while it has none. */
  brokerEpoch(): number | undefined;
  /** The metadata that it has applied; undefined while it is down or recovers. */
  image(): MetadataImage | undefined;
  /** The logs it has open: none while it is down or recovers. */
  replicas(): Iterable<ReplicaLog>;
  replica(topicPartition: TopicPartition): ReplicaLog | undefined;
  /** What it takes for committed; undefined for a partition that it does not serve yet. */
  highWatermark(topicPartition: TopicPartition): number | undefined;
  /** The batches in its files, whether it runs or not; with `durable` those that a power cut would leave. */
  batches(topicPartition: TopicPartition, what: 'written' | 'durable'): readonly BatchMark[];
}

/** Records that somebody may have been told of: those of a partition that end here. */
interface Committed {
  readonly end: number;
  /** Of the last of them. With log matching, who has this one has them all. */
  readonly epoch: number;
}

/** What the checker is made from. */
export interface AcknowledgedRecordsOptions {
  readonly world: World;
  readonly brokers: readonly WatchedBroker[];
  /** The newest metadata that was committed. */
  image(): MetadataImage;
  /** Whether every crash of this run leaves a broker what it acknowledged: else only its next registration says what it has. */
  readonly survivesCrashes: boolean;
}

/** A replica's log when it was looked at last. */
interface SeenReplica {
  /** Key of its partition. */
  readonly name: string;
  end: number;
}

/** A replica that a reassignment removed. */
interface RemovedReplica {
  /** Its last batch; the last synced one where the topic has `flush.messages=1`. */
  readonly lastBatch: BatchMark | undefined;
  /** A partition epoch in which the replica was no longer assigned. */
  readonly partitionEpoch: number;
}

const NOTHING: Committed = { end: 0, epoch: -1 };

/**
 * P1 and P10, before anybody has to lead: what counts as acknowledged is at that moment on as many replicas as
 * `min.insync.replicas` says, on their disks where the topic wants it synced, and from then on in the log of every replica
 * that the controller could elect, in sync or eligible. A broken rule shows when it is broken, not when chance elects the
 * wrong one (LeaderCandidateCompleteness).
 *
 * Looked at are the brokers that sent something, since nobody learns of what the others know, and all of them when metadata
 * changed. With logs that match (P4) the last acknowledged record stands for those before it.
 */
export class AcknowledgedRecords {
  readonly #committed = new Map<string, Committed>();
  /** By log, so that an event makes no strings. */
  readonly #seen = new WeakMap<ReplicaLog, SeenReplica>();
  /** The newest log of each replica, by broker and partition. */
  readonly #newest = new Map<string, SeenReplica>();
  /** By broker and partition. */
  readonly #removed = new Map<string, RemovedReplica>();
  readonly #active = new Set<string>();
  #image: MetadataImage | undefined;

  constructor(private readonly options: AcknowledgedRecordsOptions) {
    options.world.onSend((host) => this.#active.add(host));
  }

  /** Looks at whoever may have changed; to be called after each event. */
  check(): void {
    const { brokers, image } = this.options;
    const newest = image();
    if (newest === this.#image && this.#active.size === 0) return;
    for (const broker of brokers) {
      if (newest === this.#image && !this.#active.has(broker.host)) continue;
      for (const log of broker.replicas()) this.#look(broker, log, newest);
    }
    this.#image = newest;
    this.#active.clear();
  }

  /** Looks at a broker in the middle of an event, when its answers may be decided but not sent yet. */
  checkNow(broker: WatchedBroker): void {
    const newest = this.options.image();
    for (const log of broker.replicas()) {
      this.#look(broker, log, newest);
      this.#noteIfRemoved(broker, log, newest);
    }
  }

  /** P1, P2: a client was told of records that end at `end`, as acknowledged or to read. */
  told(topicPartition: TopicPartition, end: number): void {
    const topicId = this.options.image().topicByName(topicPartition.topic)?.id;
    if (topicId === undefined) return;
    const committed = this.#committed.get(partitionKey(topicId, topicPartition.partition)) ?? NOTHING;
    if (end <= committed.end) return;
    const text = `told of what is before ${end}, committed is what is before ${committed.end}`;
    this.options.world.report('P2 what clients know is committed', `${topicPartitionName(topicPartition)}: ${text}`);
  }

  /** The broker is about to delete a replica that is no longer assigned to it. A leader that lags may still count its last fetch. */
  #noteIfRemoved(broker: WatchedBroker, { topicPartition, topicId }: ReplicaLog, image: MetadataImage): void {
    if (topicId === undefined) return;
    const state = image.partition(topicId, topicPartition.partition);
    if (state === undefined || state.replicas.includes(broker.nodeId)) return;
    const isSynced = configured(image, topicPartition.topic, 'flush.messages') === '1';
    const lastBatch = broker.batches(topicPartition, isSynced ? 'durable' : 'written').at(-1);
    const key = `${broker.host} ${partitionKey(topicId, topicPartition.partition)}`;
    this.#removed.set(key, { lastBatch, partitionEpoch: state.partitionEpoch });
  }

  /** The removed replicas that had `what`. They count only for a leader whose metadata does not show the removal yet. */
  #removedHolders(name: string, leaderState: PartitionState | undefined, what: Committed): readonly WatchedBroker[] {
    return this.options.brokers.filter(({ host, nodeId }) => {
      const removed = this.#removed.get(`${host} ${name}`);
      if (removed === undefined || leaderState?.replicas.includes(nodeId) !== true) return false;
      return leaderState.partitionEpoch < removed.partitionEpoch && reaches(removed.lastBatch, what);
    });
  }

  #look(broker: WatchedBroker, log: ReplicaLog, image: MetadataImage): void {
    const { topicPartition, topicId } = log;
    if (topicId === undefined) return;
    const name = this.#nameOf(broker, log, topicId);
    const committed = this.#committed.get(name) ?? NOTHING;
    const end = broker.highWatermark(topicPartition) ?? 0;
    if (end <= committed.end && holds(log, committed)) return;
    const state = image.partition(topicId, topicPartition.partition);
    if (state === undefined) return;
    if (end <= committed.end) return this.#checkElectable(broker, log, state, committed);
    const more = { end, epoch: log.epochAt((end - 1) as Offset) };
    this.#committed.set(name, more);
    const removed = this.#removedHolders(name, broker.image()?.partition(topicId, topicPartition.partition), more);
    this.#checkHolders({ topicPartition, removed }, state, image, more);
    for (const other of this.options.brokers) {
      const replica = other.replica(topicPartition);
      if (replica?.topicId === topicId) this.#checkElectable(other, replica, state, more);
    }
  }

  #checkHolders(
    { topicPartition, removed }: { topicPartition: TopicPartition; removed: readonly WatchedBroker[] },
    state: PartitionState,
    image: MetadataImage,
    what: Committed,
  ): void {
    const { topic } = topicPartition;
    // A leader may not know yet of the replicas that a reassignment adds.
    const needed = Math.min(configuredMinIsr(image, topic), state.replicas.length - state.addingReplicas.length);
    const isSynced = configured(image, topic, 'flush.messages') === '1';
    const holders = this.options.brokers.filter(
      (broker) => isHolder(broker, topicPartition, what, isSynced) || removed.includes(broker),
    );
    if (isSynced) this.#checkAfterFailedSyncs(topicPartition, state, holders);
    // The leader may count a copy that went down with its machine meanwhile.
    const lostMax = this.options.survivesCrashes ? 0 : 1;
    if (holders.length + lostMax >= needed) return;
    const on = `on ${holders.map(({ nodeId }) => nodeId).join() || 'no broker'}${isSynced ? ', synced' : ''}`;
    const text = `${topicPartitionName(topicPartition)}: what ends at ${what.end} counts as committed and is ${on}`;
    this.options.world.report('P1 acknowledged on min.insync.replicas', `${text}; ${needed} must have it`);
  }

  /** A replica whose sync failed has its records in a cache that will never be written: it must not have been counted. */
  #checkAfterFailedSyncs(
    topicPartition: TopicPartition,
    { isr }: PartitionState,
    holders: readonly WatchedBroker[],
  ): void {
    for (const broker of this.options.brokers) {
      if (!broker.machine.hasFailedSync || !isr.includes(broker.nodeId) || holders.includes(broker)) continue;
      const text = `${topicPartitionName(topicPartition)}: broker ${broker.nodeId} is in sync, its disk is not`;
      this.options.world.report('P1 a failed sync acknowledges nothing', text);
    }
  }

  #checkElectable(broker: WatchedBroker, log: ReplicaLog, state: PartitionState, what: Committed): void {
    if (holds(log, what)) return;
    const { nodeId } = broker;
    if (!state.isr.includes(nodeId) && !state.elr.includes(nodeId)) return;
    const { image, world } = this.options;
    if (this.#mayHaveLost(broker, image())) return;
    const sets = `in sync ${state.isr.join()}, eligible ${state.elr.join() || 'nobody'}`;
    const text = `${topicPartitionName(log.topicPartition)}: broker ${nodeId} could lead (${sets}) with a log up to`;
    const missing = `committed is what ends at ${what.end} in epoch ${what.epoch}`;
    world.report('P10 who could lead has every record', `${text} ${log.logEndOffset}, ${missing}`);
  }

  /**
   * Whether a broker's machine may have taken records with it that it had acknowledged, as this run permits: from its crash to
   * its next registration, with which it stops being electable.
   */
  #mayHaveLost(broker: WatchedBroker, image: MetadataImage): boolean {
    return !this.options.survivesCrashes && broker.brokerEpoch() !== image.broker(broker.nodeId)?.epoch;
  }

  #nameOf(broker: WatchedBroker, log: ReplicaLog, topicId: Uuid): string {
    const { world } = this.options;
    const seen = this.#seen.get(log) ?? this.#isNew(broker, log, topicId);
    if (log.logEndOffset < seen.end) world.mark('a replica cut off what its leader does not have');
    seen.end = log.logEndOffset;
    return seen.name;
  }

  #isNew({ host }: WatchedBroker, log: ReplicaLog, topicId: Uuid): SeenReplica {
    const name = partitionKey(topicId, log.topicPartition.partition);
    const before = this.#newest.get(`${host} ${name}`);
    if (before !== undefined && log.logEndOffset < before.end) {
      this.options.world.mark('a machine took records with it that it had not synced');
    }
    const seen = { name, end: log.logEndOffset };
    this.#seen.set(log, seen);
    this.#newest.set(`${host} ${name}`, seen);
    return seen;
  }
}

function partitionKey(topicId: Uuid, partition: number): string {
  return `${topicId}-${partition}`;
}

function holds(log: ReplicaLog, { end, epoch }: Committed): boolean {
  return end === 0 || (log.logEndOffset >= end && log.epochAt((end - 1) as Offset) === epoch);
}

/** Its files are read only when what it says of itself is not enough. */
function isHolder(broker: WatchedBroker, topicPartition: TopicPartition, what: Committed, isSynced: boolean): boolean {
  const log = broker.replica(topicPartition);
  if (log !== undefined && !holds(log, what)) return false;
  const isBelieved = log !== undefined && log.recoveryPoint >= what.end && !broker.machine.hasFailedSync;
  if (isSynced ? isBelieved : log !== undefined) return true;
  const last = broker
    .batches(topicPartition, isSynced ? 'durable' : 'written')
    .findLast(({ baseOffset }) => baseOffset < what.end);
  return reaches(last, what);
}

/** Whether a log with this batch has the committed records: the batch is of their epoch and ends at or after them. */
function reaches(batch: BatchMark | undefined, { end, epoch }: Committed): boolean {
  return batch !== undefined && batch.lastOffset >= end - 1 && batch.epoch === epoch;
}
