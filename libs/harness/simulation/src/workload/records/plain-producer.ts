import { produce } from '@milena/kafka-protocol';
import { topicPartitionName, ZERO_OFFSET, type TopicPartition } from '@milena/model';
import { encodeBatch } from '@milena/record-batch';
import type { KafkaClient } from '../../clients/kafka-client';
import type { World } from '../../world';
import { readToEnd } from './partition-reader';

const PAUSE_MS = 40;
const PRODUCE_TIMEOUT_MS = 1_000;
/** How much longer than its timeout the producer waits for the response to a request. */
const RESPONSE_GRACE_MS = 500;

/** A producer without idempotence or retries. It stays with a partition's leader for as long as that acknowledges. */
export class PlainProducer {
  /** The values of the acknowledged records. */
  readonly acknowledged = new Set<string>();
  /** The values of the records whose request got an error or no response. */
  readonly failed = new Set<string>();
  /** The `acks` of the next requests. */
  acks: 1 | -1 = -1;
  #isStopped = false;

  constructor(
    private readonly world: World,
    private readonly client: KafkaClient,
    private readonly partition: TopicPartition,
    private readonly timeoutMs = PRODUCE_TIMEOUT_MS,
  ) {}

  /** Writes one record after the other. Resolves after `stop`. */
  async run(): Promise<void> {
    for (let number = 0; !this.#isStopped; number += 1) {
      if (!(await this.#write(`<${number}>`))) await this.client.refresh([this.partition.topic]);
      await this.client.pause(PAUSE_MS);
    }
  }

  stop(): void {
    this.#isStopped = true;
  }

  /** Checks F1: the partition has every acknowledged record. */
  async conclude(): Promise<void> {
    const found = new Set((await readToEnd(this.world, this.client, this.partition)).values());
    const lost = [...this.acknowledged].filter((value) => !found.has(value));
    if (lost.length === 0) return;
    const what = `${topicPartitionName(this.partition)} lacks ${lost.length} of ${this.acknowledged.size} records`;
    this.world.report('F1 an outage shorter than the session loses no acknowledged record', what);
  }

  async #write(value: string): Promise<boolean> {
    const { topic, partition } = this.partition;
    const leader = this.client.leader(topic, partition);
    if (leader === undefined) return false;
    const records = encodeBatch({
      baseOffset: ZERO_OFFSET,
      partitionLeaderEpoch: -1,
      records: [{ value: Buffer.from(value) }],
      timestamp: this.world.time.clock.wallMs(),
    });
    const request = {
      transactionalId: null,
      acks: this.acks,
      timeoutMs: this.timeoutMs,
      topicData: [{ name: topic, partitionData: [{ index: partition, records }] }],
    };
    const reply = await this.client.call(leader, produce, 11, request, this.timeoutMs + RESPONSE_GRACE_MS);
    const response = reply?.responses[0]?.partitionResponses[0];
    const isAcknowledged = response?.errorCode === 0;
    (isAcknowledged ? this.acknowledged : this.failed).add(value);
    return isAcknowledged;
  }
}
