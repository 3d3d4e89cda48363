import type { BrokerPeers } from '@milena/broker-lifecycle';
import { writeMarkersRpc, type TransactionEnd } from '@milena/cluster-protocol';
import type { MetadataImage } from '@milena/metadata';
import { NO_NODE, type ErrorName, type TopicPartition } from '@milena/model';
import type { Logger, Timers } from '@milena/platform';
import type { DecidedTransaction } from './active-transactions';

/** Between two tries to write what could not be written. */
const RETRY_MS = 50;
/** How long a leader may take for the markers of one request. */
const TIMEOUT_MS = 3_000;
const MARKERS_PER_REQUEST_MAX = 1_000;

/** What markers are written with. */
export interface MarkerWriterOptions {
  readonly nodeId: number;
  readonly image: () => MetadataImage;
  readonly peers: Pick<BrokerPeers, 'ask'>;
  /** Writes markers to partitions led by this broker; one error per partition. */
  readonly writeHere: (ends: readonly TransactionEnd[], timeoutMs: number) => Promise<readonly ErrorName[]>;
  readonly timers: Timers;
  readonly logger: Logger;
}

/** A marker for one partition that waits to be sent. */
interface Waiting {
  readonly end: TransactionEnd;
  readonly settle: (error: ErrorName) => void;
}

/** Markers for one broker: one request at a time, which takes along all that has gathered during the one before. */
class Outgoing {
  #waiting: Waiting[] = [];
  #isSending = false;

  constructor(private readonly send: (ends: readonly TransactionEnd[]) => Promise<readonly ErrorName[]>) {}

  write(end: TransactionEnd): Promise<ErrorName> {
    return new Promise((settle) => {
      this.#waiting.push({ end, settle });
      if (!this.#isSending) void this.#sendAll();
    });
  }

  async #sendAll(): Promise<void> {
    this.#isSending = true;
    while (this.#waiting.length > 0) {
      const sent = this.#waiting.splice(0, MARKERS_PER_REQUEST_MAX);
      const errors = await this.send(sent.map(({ end }) => end));
      for (const [index, { settle }] of sent.entries()) settle(errors[index] ?? 'NETWORK_EXCEPTION');
    }
    this.#isSending = false;
  }
}

/** Ends decided transactions: writes their markers to every partition, however often the leaders change. */
export class MarkerWriter {
  readonly #outgoing = new Map<number, Outgoing>();

  constructor(private readonly options: MarkerWriterOptions) {}

  /** Resolves to true when all markers are committed, to false once `isOver` says that another coordinator does it. */
  async finish(decided: DecidedTransaction, isOver: () => boolean): Promise<boolean> {
    const { partitions } = decided.transaction;
    const each = partitions.flatMap(({ topic, partitions: indexes }) =>
      indexes.map((partition) => ({ topic, partition })),
    );
    const done = await Promise.all(each.map((partition) => this.#end(decided, partition, isOver)));
    return done.every(Boolean);
  }

  async #end(decided: DecidedTransaction, place: TopicPartition, isOver: () => boolean): Promise<boolean> {
    const end = endOf(decided, place);
    while (!isOver()) {
      const state = this.options.image().topicByName(place.topic)?.partition(place.partition);
      // The topic is gone, and its transactions with it.
      if (state === undefined) return true;
      const error = state.leader === NO_NODE ? 'LEADER_NOT_AVAILABLE' : await this.#to(state.leader).write(end);
      if (error === 'NONE') return true;
      if (isFenced(error)) {
        this.options.logger.warn('transaction was ended by somebody else', { ...place, ...end, error });
        return error === 'INVALID_PRODUCER_EPOCH';
      }
      this.options.logger.debug('marker is written again', { ...place, leader: state.leader, error });
      await new Promise<void>((resolve) => this.options.timers.after(RETRY_MS, resolve));
    }
    return false;
  }

  #to(brokerId: number): Outgoing {
    const known = this.#outgoing.get(brokerId);
    if (known !== undefined) return known;
    const { nodeId, peers, writeHere } = this.options;
    const outgoing = new Outgoing(async (ends) => {
      if (brokerId === nodeId) return writeHere(ends, TIMEOUT_MS);
      const answered = await peers.ask(brokerId, writeMarkersRpc, ends, TIMEOUT_MS);
      return answered.ok ? answered.value : [];
    });
    this.#outgoing.set(brokerId, outgoing);
    return outgoing;
  }
}

/** Whether no other try can help: the producer has a newer epoch there already, or the coordinator has a successor. */
function isFenced(error: ErrorName): boolean {
  return error === 'INVALID_PRODUCER_EPOCH' || error === 'TRANSACTION_COORDINATOR_FENCED';
}

function endOf(
  { transaction, coordinatorEpoch, decision }: DecidedTransaction,
  { topic, partition }: TopicPartition,
): TransactionEnd {
  const { producerId, producerEpoch, status, version } = transaction;
  return {
    producerId,
    producerEpoch,
    coordinatorEpoch,
    outcome: status === 'PrepareCommit' ? 'commit' : 'abort',
    endsEpoch: version >= 2,
    decision,
    partitions: [{ topic, partitions: [partition] }],
  };
}
