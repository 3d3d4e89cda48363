import { listOffsets } from '@milena/kafka-protocol';
import { errorName, type TopicPartition } from '@milena/model';
import type { SeededRandom } from '@milena/platform/testing';
import { batchesOf } from '@milena/record-batch';
import type { PartitionHistory } from '../../checkers/tiering/partition-history';
import { checkFetch, checkLookup } from '../../checkers/tiering/tiered-reads';
import { batchAt } from '../../checkers/batch-chain';
import type { KafkaClient } from '../../clients/kafka-client';
import { pickOne } from '../../faults/pick-one';
import type { World } from '../../world';
import { sendFetch, type PartitionFetch } from '../records/fetch-partition';
import { committedRecordsOf } from '../transactions/read-committed';

const EARLIEST = -2;
const EARLIEST_LOCAL = -4;

/** Options of `SeekingConsumer`. */
export interface SeekingConsumerOptions {
  readonly world: World;
  readonly client: KafkaClient;
  readonly partition: TopicPartition;
  readonly history: PartitionHistory;
}

/** Reads one tiered partition from random offsets and times, with both isolation levels, and checks every response. */
export class SeekingConsumer {
  readonly #random: SeededRandom;
  #position = 0;
  /** What the last successful fetch returned. */
  #seen = { epoch: -1, highWatermark: 0, lastStableOffset: 0 };
  #localStart = 0;
  #isStopped = false;

  constructor(private readonly options: SeekingConsumerOptions) {
    this.#random = options.world.random.fork(`consumer of ${options.history.name}`);
  }

  async run(): Promise<void> {
    const random = this.#random;
    while (!this.#isStopped) {
      if (random.chance(0.4)) this.#position = random.below(this.#seen.highWatermark + 1);
      else if (random.chance(0.3)) await this.#seekByTime();
      else if (random.chance(0.2)) this.#localStart = (await this.#listOffset(EARLIEST_LOCAL))?.offset ?? 0;
      const isolation = random.chance(0.6) ? 'committed' : 'uncommitted';
      await this.#fetch({ isolation, bytesMax: pickOne(random, [1, 500, 65_536]) });
      await this.options.client.pause(random.below(200));
    }
  }

  stop(): void {
    this.#isStopped = true;
  }

  /** Reads the whole log. Resolves when it has reached every committed batch, and no transaction is open (T7). */
  async conclude(): Promise<void> {
    const { client, history } = this.options;
    const end = Math.max(history.remoteEnd, history.required?.header.nextOffset ?? 0);
    for (this.#position = 0; ; await client.pause(5)) {
      if (!(await this.#fetch({ isolation: 'committed' }))) continue;
      const { highWatermark, lastStableOffset } = this.#seen;
      if (this.#position >= Math.max(end, highWatermark) && lastStableOffset === highWatermark) return;
    }
  }

  /** Fetches at the position and advances it. Resolves to whether the fetch succeeded. */
  async #fetch(how: Omit<PartitionFetch, 'fetchOffset'>): Promise<boolean> {
    const { world, client, partition, history } = this.options;
    const fetchOffset = this.#position;
    const sentMs = world.time.nowMs();
    const found = await sendFetch(client, partition, { ...how, fetchOffset });
    const error = found && errorName(found.errorCode);
    if (found !== undefined && error !== undefined) {
      const { currentLeaderEpoch: epoch, logStartOffset, highWatermark, lastStableOffset } = found;
      const records = Buffer.from(found.records ?? []);
      const isCommitted = how.isolation === 'committed';
      // Decoded only after the checker has compared the batches, because a corrupt batch would throw.
      const visibleOffsets = isCommitted ? () => committedRecordsOf(found, fetchOffset).offsets : undefined;
      const endOffset = isCommitted && lastStableOffset >= 0 ? lastStableOffset : highWatermark;
      checkFetch(history, { epoch, fetchOffset, sentMs, error, logStartOffset, endOffset, records, visibleOffsets });
      if (error === 'NONE') this.#seen = { epoch, highWatermark, lastStableOffset };
      for (const { header } of batchesOf(records)) this.#position = header.nextOffset;
      if (records.length > 0 && fetchOffset < this.#localStart) {
        world.mark(
          found.abortedTransactions?.length
            ? 'a remote read listed an aborted transaction'
            : 'a consumer read remote records',
        );
      }
    }
    if (error === 'OFFSET_OUT_OF_RANGE') this.#position = (await this.#listOffset(EARLIEST))?.offset ?? fetchOffset;
    else if (error !== 'NONE') await client.refresh([partition.topic]);
    return error === 'NONE';
  }

  /** Seeks to the timestamp of a random batch, or to just after it. */
  async #seekByTime(): Promise<void> {
    const { world, history } = this.options;
    const { epoch, highWatermark } = this.#seen;
    const batch = batchAt(history.chainOf(epoch), this.#random.below(highWatermark + 1));
    if (batch === undefined) return;
    const timestamp = batch.header.maxTimestamp + this.#random.below(2);
    const found = await this.#listOffset(timestamp);
    if (found?.epoch !== epoch) return;
    checkLookup(history, { epoch, timestamp, highWatermark, offset: found.offset });
    if (found.offset < 0) return;
    if (found.offset < this.#localStart) world.mark('a lookup by time ended in the remote log');
    this.#position = found.offset;
  }

  async #listOffset(timestamp: number): Promise<{ readonly offset: number; readonly epoch: number } | undefined> {
    const { client, partition, history } = this.options;
    const leader = client.leader(partition.topic, partition.partition);
    const epoch = client.leaderEpoch(partition);
    const partitions = [{ partitionIndex: partition.partition, currentLeaderEpoch: epoch, timestamp }];
    const request = {
      replicaId: -1,
      isolationLevel: 0,
      topics: [{ name: partition.topic, partitions }],
      timeoutMs: 1_000,
    };
    const found = leader && (await client.call(leader, listOffsets, 10, request))?.topics[0]?.partitions[0];
    if (found?.errorCode !== 0) return undefined;
    if (timestamp === EARLIEST) history.checkLogStart(history.chainOf(epoch), found.offset, 'the earliest offset');
    return { offset: found.offset, epoch };
  }
}
