// Helpers for the requests about a tiered topic with one partition.
import { createHash } from 'node:crypto';
import { until } from '../../process.ts';
import type { KmsgResult } from '../kafka-protocol/kmsg-responses.ts';
import type { ReadAfterWriteBroker } from '../kafka-protocol/read-after-write-broker.ts';
import { recordBatch } from '../kafka-protocol/record-batch.ts';
import { fetching, newTopic, offsetOf, store } from '../kafka-protocol/topics.ts';

/** The special timestamps of ListOffsets. */
export const SPECIAL = { latest: -1, earliest: -2, max: -3, local: -4, tiered: -5, pending: -6 };
export const TIERED = { 'remote.storage.enable': 'true', 'segment.bytes': '1048576' };
const TOPIC = 2;
const SET = 0;
const DELETE = 1;
const settledWithinMs = 90_000;

/** A time `seconds` after the first record, which is the same for both brokers. */
export const timeAt = (broker: ReadAfterWriteBroker, seconds: number) =>
  Number.parseInt(broker.run, 36) - 600_000 + seconds * 1000;

/** Appends a batch of two records, a second apart, that fills more than half a segment. */
export function appendSegment(broker: ReadAfterWriteBroker, topic: string, seconds: number) {
  const records = [{ value: 'x'.repeat(600_000) }, { value: 'y', timestampDelta: 1000 }];
  return store(broker, topic, recordBatch(records, { firstTimestamp: timeAt(broker, seconds) }));
}

/** Creates a tiered topic with a segment for each of `seconds`. The last one is active. */
export async function topicWithSegments(
  broker: ReadAfterWriteBroker,
  name: string,
  configs: Record<string, string>,
  seconds = [0, 10, 20, 30],
) {
  const { topic } = await newTopic(broker, name, { configs: { ...TIERED, ...configs } });
  for (const each of seconds) await appendSegment(broker, topic, each);
  return topic;
}

export async function listOffset(broker: ReadAfterWriteBroker, topic: string, timestamp: number, version = 11) {
  const body = offsetOf(topic, timestamp, [0], version >= 10 ? { TimeoutMillis: 5000 } : {});
  const { Topics, failure } = await broker.request('ListOffsets', version, body);
  const { ErrorCode, Offset, LeaderEpoch } = Topics?.[0].Partitions[0] ?? {};
  return failure === undefined ? { ErrorCode, Offset, LeaderEpoch } : { failure };
}

/** Waits until ListOffsets returns `offset` for the special timestamp `name`. */
export function awaitOffset(broker: ReadAfterWriteBroker, topic: string, name: keyof typeof SPECIAL, offset: number) {
  return until(`the ${name} offset of ${topic} to be ${offset}`, settledWithinMs, async () => {
    return (await listOffset(broker, topic, SPECIAL[name])).Offset === offset;
  });
}

export async function compareOffsets(broker: ReadAfterWriteBroker, title: string, topic: string) {
  for (const [name, timestamp] of Object.entries(SPECIAL))
    broker.record(`${title}, ${name}`, await listOffset(broker, topic, timestamp));
}

/** Compares the first batch that a fetch returns. A broker may respond without one while it reads its store. */
export async function compareFetch(broker: ReadAfterWriteBroker, title: string, topic: string, offset: number) {
  const body = fetching({ Topic: topic }, offset, { partitionBytesMax: 1, MinBytes: 1, MaxWaitMillis: 5000 });
  const response = await until(`a fetch of ${topic} at ${offset}`, settledWithinMs, async () => {
    const [partition] = (await broker.request('Fetch', 12, body)).Topics[0].Partitions;
    return (partition.ErrorCode !== 0 || Boolean(partition.RecordBatches)) && partition;
  });
  const bytes = Buffer.from(response.RecordBatches ?? '', 'base64');
  const batch = bytes.length === 0 ? bytes : bytes.subarray(0, 12 + bytes.readInt32BE(8));
  broker.record(title, { ...response, RecordBatches: createHash('sha256').update(batch).digest('hex') });
}

/** Sets configs, or deletes those whose value is null, and returns the error code and message. */
export async function alter(
  broker: ReadAfterWriteBroker,
  ResourceName: string,
  configs: Record<string, string | null>,
  { ResourceType = TOPIC, ValidateOnly = false } = {},
) {
  const Configs = Object.entries(configs).map(([Name, Value]) => ({ Name, Value, Op: Value === null ? DELETE : SET }));
  const body = { Resources: [{ ResourceType, ResourceName, Configs }], ValidateOnly };
  return outcomeOf((await broker.request('IncrementalAlterConfigs', 1, body)).Resources[0]);
}

/** The code and the message of a result, under a name that the comparison does not ignore. */
export const outcomeOf = ({ ErrorCode, ErrorMessage }: KmsgResult) => ({ ErrorCode, message: ErrorMessage || null });
