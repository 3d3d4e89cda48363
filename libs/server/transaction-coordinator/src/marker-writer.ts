import type { BrokerPeers } from '@milena/broker-lifecycle';
import { writeMarkersRpc, type TxnMarkerEntry } from '@milena/cluster-protocol';
import { isReadOnlyMirrorName, type MetadataImage } from '@milena/metadata';
import { NO_NODE, type ErrorName, type TopicPartition } from '@milena/model';
import { sleep, withClientSpan, type Logger, type Timers } from '@milena/platform';
import type { DecidedTransaction } from './active-transactions';
import { spanOfMarkerRequest } from './marker-spans';
import type { TransactionTrace } from './transaction-trace';

/** Backoff between attempts to write a marker. */
const RETRY_MS = 50;
/** Timeout for one marker request to a partition leader. */
const TIMEOUT_MS = 3_000;
const MARKERS_PER_REQUEST_MAX = 1_000;

export interface MarkerWriterOptions {
  readonly nodeId: number;
  readonly image: () => MetadataImage;
  readonly peers: Pick<BrokerPeers, 'call'>;
  /** Writes markers to partitions led by this broker; one error per partition. */
  readonly writeHere: (ends: readonly TxnMarkerEntry[], timeoutMs: number) => Promise<readonly ErrorName[]>;
  readonly timers: Timers;
  readonly logger: Logger;
}

/** A marker for one partition that waits to be sent. */
interface Waiting {
  readonly end: TxnMarkerEntry;
  readonly trace: TransactionTrace | undefined;
  readonly settle: (error: ErrorName) => void;
}

/**
 * The marker queue for one broker. One request is in flight at a time; the next batches all markers queued meanwhile.
 */
class Outgoing {
  #waiting: Waiting[] = [];
  #isSending = false;

  constructor(private readonly send: (markers: readonly Waiting[]) => Promise<readonly ErrorName[]>) {}

  write(end: TxnMarkerEntry, trace: TransactionTrace | undefined): Promise<ErrorName> {
    return new Promise((settle) => {
      this.#waiting.push({ end, trace, settle });
      if (!this.#isSending) void this.#sendAll();
    });
  }

  async #sendAll(): Promise<void> {
    this.#isSending = true;
    while (this.#waiting.length > 0) {
      const sent = this.#waiting.splice(0, MARKERS_PER_REQUEST_MAX);
      const errors = await this.send(sent);
      for (const [index, { settle }] of sent.entries()) settle(errors[index] ?? 'NETWORK_EXCEPTION');
    }
    this.#isSending = false;
  }
}

/** Writes the markers of prepared transactions to all their partitions, retrying across leader changes. */
export class MarkerWriter {
  readonly #outgoing = new Map<number, Outgoing>();

  constructor(private readonly options: MarkerWriterOptions) {}

  /**
   * Resolves to true when all markers are committed, or to false once another coordinator takes over (see `isOver`).
   */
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
      const image = this.options.image();
      const state = image.topicByName(place.topic)?.partition(place.partition);
      // The partition was deleted and needs no marker, also if a mirror has taken its name since.
      if (state === undefined || isReadOnlyMirrorName(image, place.topic)) return true;
      const error =
        state.leader === NO_NODE ? 'LEADER_NOT_AVAILABLE' : await this.#to(state.leader).write(end, decided.trace);
      if (error === 'NONE') return true;
      if (isFenced(error)) {
        this.options.logger.warn(
          'transaction marker was fenced by a newer producer or coordinator epoch; not retrying it',
          {
            ...place,
            ...end,
            error,
          },
        );
        return error === 'INVALID_PRODUCER_EPOCH';
      }
      this.options.logger.debug('failed to write transaction marker; retrying', {
        ...place,
        leader: state.leader,
        error,
      });
      await sleep(this.options.timers, RETRY_MS);
    }
    return false;
  }

  #to(brokerId: number): Outgoing {
    const known = this.#outgoing.get(brokerId);
    if (known !== undefined) return known;
    const { nodeId, peers, writeHere } = this.options;
    const isLocal = brokerId === nodeId;
    const outgoing = new Outgoing((markers) =>
      spanOfMarkerRequest({ brokerId, isLocal }, markers, async (span) => {
        const ends = markers.map(({ end }) => end);
        if (isLocal) return writeHere(ends, TIMEOUT_MS);
        const responded = await peers.call(brokerId, writeMarkersRpc, ends, {
          timeoutMs: TIMEOUT_MS,
          ...withClientSpan(span),
        });
        return responded.ok ? responded.value : [];
      }),
    );
    this.#outgoing.set(brokerId, outgoing);
    return outgoing;
  }
}

/** Whether a marker error is final: the partition has seen a newer producer epoch or coordinator epoch. */
function isFenced(error: ErrorName): boolean {
  return error === 'INVALID_PRODUCER_EPOCH' || error === 'TRANSACTION_COORDINATOR_FENCED';
}

function endOf(
  { transaction, coordinatorEpoch, decision }: DecidedTransaction,
  { topic, partition }: TopicPartition,
): TxnMarkerEntry {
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
