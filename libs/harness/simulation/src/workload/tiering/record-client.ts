import { deleteRecords, produce } from '@milena/kafka-protocol';
import { errorName, ZERO_OFFSET } from '@milena/model';
import { batchesOf, decodeRecords, encodeBatch } from '@milena/record-batch';
import { NO_LOSS, type RequiredRecords } from '../../checkers/tiering/required-records';
import { KafkaClient } from '../../clients/kafka-client';
import type { OperatedCluster } from '../../nodes/operated-cluster';
import { sendFetch } from '../records/fetch-partition';

const TIMEOUT_MS = 500;

/** Writes, deletes and reads the records of one cluster's topics, and keeps `required` up to date. */
export class RecordClient {
  acknowledged = 0;
  readonly #client: KafkaClient;
  #sent = 0;

  constructor(
    private readonly cluster: OperatedCluster,
    private readonly required: RequiredRecords,
  ) {
    const bootstrap = cluster.brokers.map(({ endpoint }) => endpoint);
    this.#client = new KafkaClient(cluster.world, bootstrap, 'operator');
  }

  /** The log end offset of a topic's leader; 0 without a leader. */
  logEnd(topic: string): number {
    return this.#leader(topic)?.replica({ topic, partition: 0 })?.logEndOffset ?? 0;
  }

  /** Sends one record, without a retry. */
  async write(topic: string): Promise<void> {
    const { world, name } = this.cluster;
    const leader = this.#leader(topic);
    if (leader === undefined) return;
    this.#sent += 1;
    const value = `${name} ${this.#sent}`;
    const timestamp = world.time.clock.wallMs();
    const records = encodeBatch({
      baseOffset: ZERO_OFFSET,
      partitionLeaderEpoch: -1,
      records: [{ value: Buffer.from(value) }],
      timestamp,
    });
    const topicData = [{ name: topic, partitionData: [{ index: 0, records }] }];
    const request = { transactionalId: null, acks: -1, timeoutMs: TIMEOUT_MS, topicData };
    const response = (await this.#client.call(leader.endpoint, produce, 11, request))?.responses[0]
      ?.partitionResponses[0];
    if (response?.errorCode !== 0) return;
    this.acknowledged += 1;
    this.required.acknowledged(topic, { offset: response.baseOffset, value, timestamp });
  }

  /** Sends DeleteRecords. Resolves to whether the leader has applied it. */
  async deleteBefore(topic: string, before: number): Promise<boolean> {
    const leader = this.#leader(topic);
    if (leader === undefined) return false;
    this.required.release(topic, ({ offset }) => offset < before);
    const topics = [{ name: topic, partitions: [{ partitionIndex: 0, offset: before }] }];
    await this.#client.call(leader.endpoint, deleteRecords, 2, { topics, timeoutMs: TIMEOUT_MS });
    return (leader.replica({ topic, partition: 0 })?.logStartOffset ?? -1) >= before;
  }

  /** Checks TO1: reads every required record of a topic. */
  readAll(topic: string): Promise<void> {
    let position = 0;
    return this.cluster.untilNone(async () => {
      this.#client.forgetPartitions();
      await this.#client.refresh([topic]);
      for (;;) {
        this.required.applyConfigs(topic);
        const next = this.required.of(topic).find(({ offset }) => offset >= position);
        if (next === undefined) return undefined;
        const read = await this.#read(topic, next.offset);
        if (typeof read === 'string') return `TO1: offset ${next.offset} of ${topic} is unreadable (${read})`;
        position = read;
      }
    });
  }

  /** Fetches and checks records. Resolves to the offset after them, or to the reason why there are none. */
  async #read(topic: string, fetchOffset: number): Promise<number | string> {
    const found = await sendFetch(this.#client, { topic, partition: 0 }, { fetchOffset, isolation: 'uncommitted' });
    if (found === undefined) return 'no response';
    const batches = [...batchesOf(Buffer.from(found.records ?? []))];
    const end = batches.at(-1)?.header.nextOffset;
    if (end === undefined) return `${errorName(found.errorCode)}`;
    const values = new Map(
      batches.map(({ header, bytes }) => [+header.baseOffset, `${decodeRecords(bytes)[0]?.value}`]),
    );
    const wrong = this.required
      .of(topic)
      .find(({ offset, value }) => offset >= fetchOffset && offset < end && values.get(offset) !== value);
    if (wrong !== undefined)
      this.cluster.report(
        NO_LOSS,
        `offset ${wrong.offset} of ${topic} has '${values.get(wrong.offset)}', not '${wrong.value}'`,
      );
    return end;
  }

  #leader(topic: string) {
    const { brokers, image } = this.cluster;
    return brokers.find(({ nodeId }) => nodeId === image.topicByName(topic)?.partition(0)?.leader);
  }
}
