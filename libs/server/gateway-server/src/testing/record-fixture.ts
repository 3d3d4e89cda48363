// A gateway whose brokers serve the records of one topic from memory.
import { brokerRecordRpcs, type Plain } from '@milena/cluster-protocol';
import { errorCode, offset, producerId, success, timestampMs, type ErrorName } from '@milena/model';
import type { SchemaSource } from '@milena/platform';
import type { AbortedTransaction } from '@milena/proto/broker/broker_records';
import { encodeBatch, readBatchHeader, stampBatch, type NewRecord } from '@milena/record-batch';
import { broker, GatewayFixture, served, topic } from './gateway-fixture';

export const parent = 'topics/orders';

/** The result of a partition that failed, whose other fields are not set. */
const failed = (error: ErrorName, message: string) => ({ failure: { errorCode: errorCode(error), message } }) as never;

/** The log of one partition, which both brokers share. */
export class Log {
  readonly batches: Buffer[] = [];
  readonly aborted: (Plain<AbortedTransaction> & { readonly markerOffset?: number })[] = [];
  /** The offsets that a lookup by timestamp finds. Any other timestamp is after the last record. */
  readonly offsetsAt = new Map<number | undefined, number>();
  start = 0;
  end = 0;

  append(batch: Buffer): number {
    const base = this.end;
    stampBatch(batch, { baseOffset: offset(base), partitionLeaderEpoch: 0 });
    this.batches.push(batch);
    this.end = readBatchHeader(batch).nextOffset;
    return base;
  }
}

export function batchOf(records: readonly (string | NewRecord)[], transactionOf?: number): Buffer {
  return encodeBatch({
    baseOffset: offset(0),
    partitionLeaderEpoch: 0,
    timestamp: timestampMs(1_000),
    records: records.map((each) => (typeof each === 'string' ? { value: Buffer.from(each) } : each)),
    ...(transactionOf !== undefined && { isTransactional: true, producerId: producerId(transactionOf) }),
  });
}

/** A topic whose partitions are led by the brokers in `leaders`: 1, 2 or none. A read returns at most three batches. */
export async function cluster(leaders: readonly number[] = [1, 2], externalRegistry?: SchemaSource) {
  const fixture = await GatewayFixture.with([broker(1), broker(2), ...topic('orders', 1, leaders)], externalRegistry);
  const logs = leaders.map(() => new Log()) as [Log, Log, ...Log[]];
  const state = { leaders: [...leaders], reads: 0 };
  for (const id of [1, 2]) {
    const on = <T>(partition: number, use: (log: Log) => T) => {
      const log = state.leaders[partition] === id ? logs[partition] : undefined;
      return log === undefined ? failed('NOT_LEADER_OR_FOLLOWER', 'not the leader') : use(log);
    };
    const range = ({ start, end, batches, offsetsAt }: Log, timestamp: number | undefined) => ({
      start: offset(start),
      end: offset(end),
      atTimestamp: offset(offsetsAt.get(timestamp) ?? end),
      maxTimestamp: Math.min(
        Number.MAX_SAFE_INTEGER,
        Math.max(0, ...batches.map((batch) => readBatchHeader(batch).maxTimestamp)),
      ),
    });
    const read = (from: number) => (log: Log) => {
      state.reads += 1;
      if (from < log.start || from > log.end) return failed('OFFSET_OUT_OF_RANGE', 'deleted');
      const batches = log.batches.filter((batch) => readBatchHeader(batch).nextOffset > from).slice(0, 3);
      const aborted = log.aborted.filter(({ firstOffset, markerOffset = firstOffset }) => markerOffset >= from);
      return { batches: Buffer.concat(batches), end: offset(log.end), aborted };
    };
    fixture.server(
      `broker${id}`,
      9094,
      served(brokerRecordRpcs.getLogRanges, ({ partitions, timestamp }) =>
        success({ results: partitions.map((each) => on(each, (log) => range(log, timestamp))) }),
      ),
      served(brokerRecordRpcs.readBatches, ({ offsets }) =>
        success({ results: offsets.map((at) => on(at.partition, read(at.offset))) }),
      ),
      served(brokerRecordRpcs.appendBatches, ({ batches }) =>
        success({
          results: batches.map((each) => on(each.partition, (log) => ({ offset: log.append(each.batch) }))),
        }),
      ),
    );
  }
  return { fixture, logs, state };
}

export const valuesOf = (page: Record<string, unknown>) =>
  ((page['records'] ?? []) as { value: string }[]).map((r) => r.value);

export async function allPages(fixture: GatewayFixture, method: string, request: object, firstToken: unknown = '') {
  const pages = [];
  for (let pageToken = firstToken; pageToken !== undefined; pageToken = pages.at(-1)?.['nextPageToken'])
    pages.push(await fixture.call(`RecordService/${method}`, { parent, ...request, pageToken }));
  return pages;
}
