import { timestampFromMs } from '@bufbuild/protobuf/wkt';
import { producerId, timestampMs } from '@milena/model';
import { encodeTransactionMarker, replaceRecords } from '@milena/record-batch';
import fc from 'fast-check';
import { allPages, batchOf, cluster, parent, valuesOf, type Log } from '../testing/record-fixture';
import { backwardCursorKey, CURSOR_PARTITIONS_MAX, parseBackwardCursor } from './backward-cursor';

declare const FUZZ_RUNS: number;

const newestFirst = true;
const at = (ms: number, value: string) => ({ value: Buffer.from(value), timestamp: timestampMs(ms) });

interface Visible {
  readonly partition: number;
  readonly offset: number;
  readonly ms: number;
}

const step = fc.record({
  kind: fc.constantFrom('plain', 'plain', 'commit', 'abort', 'compacted'),
  times: fc.array(fc.nat(30), { minLength: 1, maxLength: 5 }),
  gap: fc.constantFrom(1, 2, 1_000_000),
});
const topics = fc.array(fc.array(step, { maxLength: 12 }), { minLength: 1, maxLength: 4 });
type Step = typeof step extends fc.Arbitrary<infer Value> ? Value : never;

/** Writes the steps to a log, and returns the records that a consumer of committed records gets. */
function write(log: Log, partition: number, steps: readonly Step[]): Visible[] {
  return steps.flatMap(({ kind, times, gap }) => {
    if (kind === 'compacted') {
      log.end += gap;
      return [];
    }
    const records = times.map((ms, index) => at(ms, `${partition}:${log.end + index}`));
    const firstOffset = log.append(batchOf(records, kind === 'plain' ? undefined : 7));
    if (kind === 'commit' || kind === 'abort') {
      const marker = { producerId: producerId(7), producerEpoch: 0, coordinatorEpoch: 0, timestamp: timestampMs(99) };
      const markerOffset = log.append(encodeTransactionMarker({ ...marker, outcome: kind }));
      if (kind === 'abort') log.aborted.push({ producerId: 7, firstOffset, markerOffset });
    }
    return kind === 'abort' ? [] : times.map((ms, index) => ({ partition, offset: firstOffset + index, ms }));
  });
}

async function written(partitions: readonly (readonly Step[])[]) {
  const made = await cluster(partitions.map((_, partition) => 1 + (partition % 2)));
  return { ...made, visible: made.logs.map((log, partition) => write(log, partition, partitions[partition]!)) };
}

/** The oracle: it takes the newest of the partitions' last records, again and again. */
function merged(partitions: readonly (readonly Visible[])[]): Visible[] {
  const rest = partitions.map((records) => [...records]);
  return partitions.flat().map(() => {
    const last = rest.flatMap((records) => records.slice(-1));
    return rest[last.reduce((best, each) => (each.ms >= best.ms ? each : best)).partition]!.pop()!;
  });
}

const nameOf = ({ partition, offset }: Visible): string => `${partition}:${offset}`;

describe('ListRecords with newest_first', () => {
  it(
    'and without it split the records at any offset, for any page size, gaps, transactions and timestamps',
    () =>
      fc.assert(
        fc.asyncProperty(topics, fc.integer({ min: 1, max: 9 }), fc.nat(40), async (partitions, pageSize, offset) => {
          const { fixture, visible } = await written(partitions);
          const request = { pageSize, start: { position: { case: 'offset', value: BigInt(offset) } } };
          const list = async (fields: object) => (await allPages(fixture, 'ListRecords', fields)).flatMap(valuesOf);
          const before = visible.map((records) => records.filter((each) => each.offset < offset));
          const after = visible.flat().filter((each) => each.offset >= offset);
          expect(await list({ ...request, newestFirst })).toEqual(merged(before).map(nameOf));
          expect(await list(request)).toEqual(after.map(nameOf));
          expect(await list({ pageSize, newestFirst })).toEqual(merged(visible).map(nameOf));
        }),
        { numRuns: Math.ceil(FUZZ_RUNS / 80) },
      ),
    60_000,
  );

  it(
    'returns each retained record once while records are produced and deleted between its pages',
    () =>
      fc.assert(
        fc.asyncProperty(topics, fc.infiniteStream(fc.nat(3)), async (partitions, deletions) => {
          const { fixture, logs, visible } = await written(partitions);
          const found: string[] = [];
          for (let pageToken: unknown = ''; pageToken !== undefined;) {
            const page = await fixture.call('RecordService/ListRecords', {
              parent,
              newestFirst,
              pageSize: 3,
              pageToken,
            });
            expect(page.failure).toBeUndefined();
            found.push(...valuesOf(page));
            pageToken = page['nextPageToken'];
            for (const log of logs) {
              log.start = Math.min(log.end, log.start + (deletions.next().value as number));
              log.append(batchOf([at(50, 'later')]));
            }
          }
          expect(found).not.toContain('later');
          for (const [partition, records] of visible.entries()) {
            const listed = found.filter((name) => name.startsWith(`${partition}:`));
            const retained = records.filter(({ offset }) => offset >= logs[partition]!.start);
            expect(listed).toEqual(records.toReversed().slice(0, listed.length).map(nameOf));
            expect(listed.length).toBeGreaterThanOrEqual(retained.length);
          }
        }),
        { numRuns: Math.ceil(FUZZ_RUNS / 80) },
      ),
    60_000,
  );

  it('returns all 50 records of one partition among 2,000', async () => {
    const { fixture, logs } = await cluster(Array<number>(2_000).fill(1));
    const values = Array.from({ length: 50 }, (_, index) => `${index}`);
    logs[1_234]!.append(batchOf(values));
    const pages = await allPages(fixture, 'ListRecords', { newestFirst });
    expect(pages.map(valuesOf)).toEqual([values.toReversed()]);
  });

  it('reads only the partitions that have the records of a page', async () => {
    const { fixture, logs, state } = await cluster(Array<number>(2_000).fill(1));
    for (const [partition, log] of logs.entries())
      log.append(batchOf([at((partition * 7) % 2_000, `${(partition * 7) % 2_000}`)]));
    const request = { parent, newestFirst, pageSize: 3 };
    const first = await fixture.call('RecordService/ListRecords', request);
    const second = await fixture.call('RecordService/ListRecords', { ...request, pageToken: first['nextPageToken'] });
    expect([first, second].flatMap(valuesOf)).toEqual(['1999', '1998', '1997', '1996', '1995', '1994']);
    expect(state.reads).toBe(6);
  });

  it('ends a page instead of holding a large record of every partition', async () => {
    const { fixture, logs, state } = await cluster(Array<number>(20).fill(1));
    for (const log of logs) log.append(batchOf([at(1, 'x'.repeat(1_000_000))]));
    for (const [partition, log] of logs.entries()) log.append(batchOf([at(partition + 2, 'small')]));
    const first = await fixture.call('RecordService/ListRecords', { parent, newestFirst });
    expect(state.reads).toBeLessThan(20);
    const rest = await allPages(fixture, 'ListRecords', { newestFirst }, first['nextPageToken']);
    expect([first, ...rest].flatMap(valuesOf).map((value) => value.length > 5)).toEqual(
      [false, true].flatMap((isLarge) => logs.map(() => isLarge)),
    );
  });

  it('returns the records after a corrupt batch, and then an error that shows how to skip it', async () => {
    const { fixture, logs } = await cluster();
    logs[0].append(batchOf(['a']));
    logs[0].append(replaceRecords(batchOf(['b']), 'gzip', Buffer.from('no gzip')));
    logs[0].append(batchOf(['c', 'd']));
    const pages = await allPages(fixture, 'ListRecords', { newestFirst });
    expect(pages.flatMap(valuesOf)).toEqual(['d', 'c']);
    expect(pages.at(-1)?.failure?.message).toMatch(/at offset 1 if you read newest first/);
  });

  it('continues at the end of a log that was truncated between two pages', async () => {
    const { fixture, logs } = await cluster();
    for (const value of 'abcdefgh') logs[0].append(batchOf([value]));
    const request = { newestFirst, pageSize: 1 };
    const first = await fixture.call('RecordService/ListRecords', { parent, ...request });
    logs[0].batches.length = logs[0].end = 2;
    const rest = await allPages(fixture, 'ListRecords', request, first['nextPageToken']);
    expect([first, ...rest].flatMap(valuesOf)).toEqual(['h', 'b', 'a']);
  });

  describe('with more partitions than a page token can hold', () => {
    const count = CURSOR_PARTITIONS_MAX + 2;
    /** Each partition has one record, whose value is its timestamp. The timestamps are a permutation. */
    async function manyPartitions() {
      const { fixture, logs, state } = await cluster(Array<number>(count).fill(1));
      logs.forEach((log, partition) => {
        const ms = 1 + ((partition * 7) % count);
        log.append(batchOf([at(ms, `${ms}`)]));
      });
      return { fixture, state };
    }

    it('lists the newest records, and fails where one of the other partitions would be next', async () => {
      const { fixture } = await manyPartitions();
      const request = { parent, newestFirst, pageSize: 900 };
      const values = [];
      let page = await fixture.call('RecordService/ListRecords', request);
      while (page.failure === undefined && page['nextPageToken'] !== undefined) {
        values.push(...valuesOf(page));
        page = await fixture.call('RecordService/ListRecords', { ...request, pageToken: page['nextPageToken'] });
      }
      expect(page.failure?.message).toMatch(/more than 4000 partitions; select fewer partitions/);
      expect(values).toEqual(Array.from({ length: CURSOR_PARTITIONS_MAX }, (_, index) => `${count - index}`));
    });

    it('fails without a read if too many of them have records after the start time', async () => {
      const { fixture, state } = await manyPartitions();
      const start = { position: { case: 'time', value: timestampFromMs(1) } };
      const { failure } = await fixture.call('RecordService/ListRecords', { parent, newestFirst, start });
      expect([failure?.message, state.reads]).toEqual([expect.stringContaining('select fewer partitions'), 0]);
    });
  });
});

it('has a cursor that fits a request, and rejects a forged one', () => {
  const partitions = Array.from({ length: CURSOR_PARTITIONS_MAX + 1 }, (_, index) => 40_000 + index);
  const positions = partitions.map((partition) => ({ partition, upTo: 1e12, timeMs: 2e12 }));
  const key = backwardCursorKey(positions);
  expect((key.length * 4) / 3).toBeLessThan(120 * 1024);
  expect(parseBackwardCursor(key, partitions)).toEqual(positions);
  for (const forged of ['', '0,1', '0,-1,1', '0,1,1 0,1,1', '2,1,1'])
    expect(parseBackwardCursor(forged, [0, 1])).toBeUndefined();
});
