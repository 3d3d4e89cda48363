import { errorName, topicPartitionName, type TopicPartition } from '@milena/model';
import { batchesOf } from '@milena/record-batch';
import type { MirrorHistory } from '../../checkers/mirror/mirror-history';
import { checkMirrorFetch } from '../../checkers/mirror/mirror-reads';
import type { KafkaClient } from '../../clients/kafka-client';
import type { World } from '../../world';
import { sendFetch, type FetchedPartition, type PartitionFetch } from '../records/fetch-partition';

/** Options of `MirrorConsumer`. */
export interface MirrorConsumerOptions {
  readonly world: World;
  readonly client: KafkaClient;
  readonly partition: TopicPartition;
  readonly history: MirrorHistory;
}

/** Follows one mirror partition with both isolation levels, sometimes from a random offset, and checks every response. */
export class MirrorConsumer {
  #position = 0;
  #isStopped = false;

  constructor(private readonly options: MirrorConsumerOptions) {}

  async run(): Promise<void> {
    const { world, client, partition, history } = this.options;
    const random = world.random.fork(`consumer of ${topicPartitionName(partition)}`);
    while (!this.#isStopped) {
      if (random.chance(0.1)) this.#position = random.below(history.end + 1);
      await this.#fetch(random.chance(0.7) ? 'committed' : 'uncommitted');
      await client.pause(random.below(400));
    }
  }

  stop(): void {
    this.#isStopped = true;
  }

  /** Reads the whole log. Resolves when it has reached every committed batch, and no transaction is open (MR8). */
  async conclude(): Promise<void> {
    const { client, history } = this.options;
    for (this.#position = 0; ; await client.pause(10)) {
      const found = await this.#fetch('committed');
      if (found === undefined || found.lastStableOffset !== found.highWatermark) continue;
      if (this.#position >= Math.max(history.end, found.highWatermark)) return;
    }
  }

  /** Fetches at the position and advances it. Resolves to the response if it has no error. */
  async #fetch(isolation: PartitionFetch['isolation']): Promise<FetchedPartition | undefined> {
    const { world, client, partition, history } = this.options;
    const fetchOffset = this.#position;
    const found = await sendFetch(client, partition, { isolation, fetchOffset });
    const { errorCode, highWatermark, lastStableOffset } = found ?? {};
    world.logger.debug('fetch response', { ...partition, fetchOffset, errorCode, highWatermark, lastStableOffset });
    if (found?.errorCode === 0) {
      checkMirrorFetch(history, found, { fetchOffset, isCommitted: isolation === 'committed' });
      for (const { header } of batchesOf(Buffer.from(found.records ?? []))) this.#position = header.nextOffset;
      return found;
    }
    if (found !== undefined && errorName(found.errorCode) === 'OFFSET_OUT_OF_RANGE')
      this.#position = history.deletedEnd;
    await client.refresh([partition.topic]);
    return undefined;
  }
}
