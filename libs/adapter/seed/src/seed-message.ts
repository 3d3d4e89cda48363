import { timestampMs } from '@milena/model';
import { partitionOfKey, type NewRecord } from '@milena/record-batch';
import { checkIntegerInRange, checkPropertyNames, entriesOf } from './checks';

/** A record to write, and its partition if the input names one. */
export interface SeedMessage {
  readonly record: NewRecord & { readonly key: Buffer | null };
  readonly partition: number | undefined;
}

/** Parses `{ key, value, headers, partition, timestamp }`, or a value that is a string or bytes. */
export function parseMessage(given: unknown): SeedMessage {
  const message = typeof given === 'string' || given instanceof Uint8Array ? { value: given } : given;
  checkPropertyNames(message, ['key', 'value', 'headers', 'partition', 'timestamp'], 'a message');
  const { partition, timestamp } = message;
  checkIntegerInRange('partition', partition, [0, 2 ** 31 - 1]);
  checkIntegerInRange('timestamp', timestamp, [0, Number.MAX_SAFE_INTEGER]);
  const headers = entriesOf('headers', message.headers).map(([key, value]) => ({ key, value: bytesOf(value) }));
  const time = timestamp !== undefined && { timestamp: timestampMs(timestamp) };
  return { record: { key: bytesOf(message.key), value: bytesOf(message.value), headers, ...time }, partition };
}

/** The named partition, else that of the key as in the Java client, else 0. Throws if the topic lacks it. */
export function partitionOfMessage({ record: { key }, partition }: SeedMessage, partitionCount: number): number {
  checkIntegerInRange('partition', partition, [0, partitionCount - 1]);
  return partition ?? (key === null ? 0 : partitionOfKey(key, partitionCount));
}

function bytesOf(content: unknown = null): Buffer | null {
  if (content === null || Buffer.isBuffer(content)) return content;
  return Buffer.from(typeof content === 'string' ? content : JSON.stringify(content));
}
