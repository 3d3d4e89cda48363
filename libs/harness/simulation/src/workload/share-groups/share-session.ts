import { shareAcknowledge, shareFetch, type ResponseOf } from '@milena/kafka-protocol';
import type { Uuid } from '@milena/model';
import { batchesOf, decodeRecords } from '@milena/record-batch';
import type { KafkaClient } from '../../clients/kafka-client';
import type { BrokerNode } from '../../nodes/broker-node';
import type { World } from '../../world';
import type { ProducedHistory } from '../records/produced-history';
import type { Acknowledgement, Delivery, DeliveryHistory } from './delivery-history';

const FETCH_WAIT_MS = 200;
const FETCH_BYTES = 8 * 1024;
const ACKNOWLEDGE_TYPES = { accept: 1, release: 2, reject: 3 } as const;
const INITIAL_EPOCH = 0;
const FINAL_EPOCH = -1;

/** What all share sessions of a group have in common. */
export interface ShareGroupContext {
  readonly world: World;
  readonly groupId: string;
  readonly topic: string;
  readonly produced: ProducedHistory;
  readonly history: DeliveryHistory;
  /** The leader epoch of a partition in the newest committed metadata. */
  readonly newestLeaderEpoch: (partition: number) => number;
}

/** Options of `ShareSession`. */
export interface ShareSessionOptions extends ShareGroupContext {
  readonly client: KafkaClient;
  readonly broker: Pick<BrokerNode, 'endpoint' | 'nodeId' | 'image'>;
  readonly memberId: string;
  readonly topicId: Uuid;
}

/** The size limits of one ShareFetch request. */
export interface FetchSize {
  readonly maxRecords: number;
  /** `share.acquire.mode`: 0 completes the last batch, 1 keeps to `maxRecords` (KIP-1206). */
  readonly shareAcquireMode: number;
}

type FetchedPartition = ResponseOf<typeof shareFetch>['responses'][number]['partitions'][number];

/** The client side of a share session with one broker. It reports every request and response to the checkers. */
export class ShareSession {
  #epoch = INITIAL_EPOCH;
  #partitions: readonly number[] = [];

  constructor(private readonly options: ShareSessionOptions) {}

  /** Sends ShareFetch with piggybacked acknowledgements. `isFailed`: the consumer should refresh its metadata. */
  async fetch(
    partitions: readonly number[],
    size: FetchSize,
    acknowledgements: readonly Acknowledgement[],
  ): Promise<{ readonly deliveries: readonly Delivery[]; readonly isFailed: boolean }> {
    const { world, client, broker, topicId, history } = this.options;
    const forgotten = this.#partitions.filter((partition) => !partitions.includes(partition));
    this.#partitions = partitions;
    const sentMs = world.time.nowMs();
    const epochs = new Map(partitions.map((partition) => [partition, this.#leaderEpoch(partition)]));
    history.acknowledging(acknowledgements);
    const response = await client.call(broker.endpoint, shareFetch, 2, {
      ...this.#request(partitions, acknowledgements),
      ...size,
      batchSize: size.maxRecords,
      maxWaitMs: FETCH_WAIT_MS,
      minBytes: 1,
      maxBytes: FETCH_BYTES,
      forgottenTopicsData: forgotten.length === 0 ? [] : [{ topicId, partitions: forgotten }],
    });
    if (response === undefined) for (const partition of partitions) history.fetchLost(partition);
    if (!this.#advance(response)) return { deliveries: [], isFailed: true };
    const fetched = response?.responses[0]?.partitions ?? [];
    const errors = new Map(fetched.map((each) => [each.partitionIndex, each.acknowledgeErrorCode]));
    this.#acknowledged(acknowledgements, errors, sentMs);
    const deliveries = fetched.flatMap((each) => {
      const before = epochs.get(each.partitionIndex);
      const leaderEpoch = before === this.#leaderEpoch(each.partitionIndex) ? before : undefined;
      return this.#delivered(each, { sentMs, leaderEpoch });
    });
    return { deliveries, isFailed: fetched.some(({ errorCode }) => errorCode !== 0) };
  }

  /** Sends ShareAcknowledge for records that this session delivered. */
  async acknowledge(acknowledgements: readonly Acknowledgement[]): Promise<void> {
    const { world, client, broker, history } = this.options;
    const partitions = [...new Set(acknowledgements.map(({ delivery }) => delivery.partition))];
    const sentMs = world.time.nowMs();
    history.acknowledging(acknowledgements);
    const request = this.#request(partitions, acknowledgements);
    const response = await client.call(broker.endpoint, shareAcknowledge, 2, request);
    if (!this.#advance(response)) return;
    const outcomes = response?.responses[0]?.partitions ?? [];
    const errors = new Map(outcomes.map((each) => [each.partitionIndex, each.errorCode]));
    this.#acknowledged(acknowledgements, errors, sentMs);
  }

  /** Ends the session with some last acknowledgements. The broker releases the member's other records. */
  close(acknowledgements: readonly Acknowledgement[]): Promise<void> {
    this.#epoch = FINAL_EPOCH;
    return this.acknowledge(acknowledgements);
  }

  #request(partitions: readonly number[], acknowledgements: readonly Acknowledgement[]) {
    const { groupId, memberId, topicId } = this.options;
    const entries = partitions.map((partitionIndex) => ({
      partitionIndex,
      acknowledgementBatches: toBatches(acknowledgements.filter((each) => each.delivery.partition === partitionIndex)),
    }));
    return { groupId, memberId, shareSessionEpoch: this.#epoch, topics: [{ topicId, partitions: entries }] };
  }

  /** Whether the broker found the session. Otherwise the next request opens a new one. */
  #advance(response: { readonly errorCode: number } | undefined): boolean {
    const isFound = response?.errorCode === 0;
    this.#epoch = isFound ? this.#epoch + 1 : INITIAL_EPOCH;
    return isFound;
  }

  #acknowledged(acknowledgements: readonly Acknowledgement[], errors: ReadonlyMap<number, number>, sentMs: number) {
    const { history, newestLeaderEpoch } = this.options;
    for (const acknowledgement of acknowledgements) {
      const { partition } = acknowledgement.delivery;
      const isConfirmed = errors.get(partition) === 0;
      history.acknowledged(acknowledgement, { sentMs, isConfirmed, newestLeaderEpoch: newestLeaderEpoch(partition) });
    }
  }

  /** Checks SH5: the response contains every acquired record, with the value that was produced at its offset. */
  #delivered(
    { partitionIndex: partition, records, acquiredRecords }: FetchedPartition,
    request: Pick<Delivery, 'sentMs' | 'leaderEpoch'>,
  ): readonly Delivery[] {
    const { world, topic, memberId, produced, history } = this.options;
    const decoded = [...batchesOf(records ?? Buffer.alloc(0))].flatMap(({ bytes }) => decodeRecords(bytes));
    const values = new Map<number, Buffer | null>(decoded.map(({ offset, value }) => [offset, value]));
    const receivedMs = world.time.nowMs();
    const deliveries: Delivery[] = [];
    for (const { firstOffset, lastOffset, deliveryCount } of acquiredRecords) {
      for (let offset: number = firstOffset; offset <= lastOffset; offset += 1) {
        const value = values.get(offset)?.toString();
        if (value !== undefined) produced.read({ topic, partition }, offset, value, memberId);
        else world.report('SH5 acquired records are sent', `partition ${partition}: offset ${offset} is missing`);
        deliveries.push({ partition, offset, deliveryCount, memberId, receivedMs, ...request });
      }
    }
    world.logger.debug('share fetch response', { host: memberId, partition, acquiredRecords, ...request });
    history.delivered(deliveries);
    return deliveries;
  }

  /** The epoch in which the broker leads a partition, by its own metadata. */
  #leaderEpoch(partition: number): number | undefined {
    const { broker, topicId } = this.options;
    const state = broker.image()?.partition(topicId, partition);
    return state?.leader === broker.nodeId ? state.leaderEpoch : undefined;
  }
}

/** One batch for each range of consecutive offsets, with one type for each offset. */
function toBatches(acknowledgements: readonly Acknowledgement[]) {
  const batches: { firstOffset: number; lastOffset: number; acknowledgeTypes: number[] }[] = [];
  for (const { delivery, type } of acknowledgements) {
    const { offset } = delivery;
    const last = batches.at(-1);
    if (last?.lastOffset === offset - 1) {
      last.lastOffset = offset;
      last.acknowledgeTypes.push(ACKNOWLEDGE_TYPES[type]);
    } else batches.push({ firstOffset: offset, lastOffset: offset, acknowledgeTypes: [ACKNOWLEDGE_TYPES[type]] });
  }
  return batches;
}
