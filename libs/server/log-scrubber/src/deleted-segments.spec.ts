import { offset } from '@milena/model';
import { TOPIC, endTransaction, replicaOn, writeInTransaction } from '@milena/replica-manager/testing';
import { ScrubberFixture } from './testing/scrubber-fixture';

const DIR = `/data/${TOPIC.name}-0`;
const VALUES = ['a', 'b', 'c', 'd'];

/** Replicas that broker 1 leads, with one batch per segment. */
async function cluster(replicas: readonly number[], filesMax?: number): Promise<ScrubberFixture> {
  const fixture = new ScrubberFixture({ executor: 'thread', ...(filesMax !== undefined && { filesMax }) });
  await fixture.start(...replicas);
  fixture.createTopic(replicas, {}, { 'segment.ms': '100' });
  for (const value of VALUES) {
    await fixture.time.advance(200);
    await fixture.produced(1, [value]);
  }
  await fixture.time.advance(1000);
  return fixture;
}

/** Deletes the files of a segment of broker 1 whose extension begins with `extension`. */
function deleteSegment(fixture: ScrubberFixture, base: number, extension: string): void {
  const disk = fixture.disk(1);
  const prefix = `${String(base).padStart(20, '0')}.${extension}`;
  for (const name of disk.list(DIR)) if (name.startsWith(prefix)) disk.removeFile(`${DIR}/${name}`);
}

/** Expects that broker 1 has every record in its files. */
async function expectRestored(fixture: ScrubberFixture): Promise<void> {
  const { server, logger } = fixture.broker(1);
  expect(logger.lines.map(({ message }) => message)).toContain('segment file was deleted');
  expect([server.scrubber.corruptRanges(), replicaOn(fixture, 1).log.integrity.hasStaleState]).toEqual([[], false]);
  fixture.kill(1);
  await fixture.start(1);
  fixture.changePartition({ leader: 1, isr: [1] });
  await fixture.time.advance(1000);
  expect(fixture.broker(1).logger.lines.map(({ message }) => message)).not.toContain('segment file was deleted');
  expect(await fixture.readable(1)).toEqual(VALUES);
}

describe.each([
  ['log file', 'log'],
  ['files', ''],
])('deleting the %s of a segment', (_name, extension) => {
  test.each([0, 1, 2])('of a stopped leader is repaired, and its follower keeps segment %i', async (base) => {
    const fixture = await cluster([1, 2]);
    fixture.kill(1);
    deleteSegment(fixture, base, extension);
    await fixture.start(1);
    await fixture.time.advance(5000);
    expect([fixture.partition.leader, replicaOn(fixture, 2).log.logStartOffset]).toEqual([2, 0]);
    await expectRestored(fixture);
  });

  test('of the only replica stops consumers, and is reported', async () => {
    const fixture = await cluster([1]);
    fixture.kill(1);
    deleteSegment(fixture, 1, extension);
    await fixture.start(1);
    await fixture.time.advance(5000);
    expect((await fixture.fetched(1, 1)).error).toBe('KAFKA_STORAGE_ERROR');
    expect(fixture.broker(1).server.scrubber.corruptRanges()).toMatchObject([
      { from: 1, upTo: 2, state: 'unrepairable', reason: 'segment file was deleted' },
    ]);
  });

  test.each([0, 1, 3])('under a running broker is undone from the open file of segment %i', async (base) => {
    const fixture = await cluster([1]);
    deleteSegment(fixture, base, extension);
    await fixture.time.advance(301_000);
    await expectRestored(fixture);
  });

  test.each([1, 3])('under a running broker is reported and undone by a verification of segment %i', async (base) => {
    const fixture = await cluster([1]);
    deleteSegment(fixture, base, extension);
    const request = { topicId: replicaOn(fixture, 1).topicId, partition: 0, startOffset: offset(base) };
    const verified = () => fixture.time.resolve(fixture.broker(1).server.scrubber.readChecksums(request), 1000);
    expect(await verified()).toMatchObject({
      value: { corruptRanges: [{ startOffset: base, endOffset: base + 1, reason: 'segment file was deleted' }] },
    });
    await fixture.time.advance(1000);
    expect(await verified()).toMatchObject({ value: { corruptRanges: [] } });
    await expectRestored(fixture);
  });

  test.each([0, 1])('that a running leader has closed is repaired when a fetch misses segment %i', async (base) => {
    const fixture = await cluster([1, 2], 4);
    deleteSegment(fixture, base, extension);
    expect((await fixture.fetched(1, base)).error).toBe('KAFKA_STORAGE_ERROR');
    await fixture.time.advance(5000);
    await expectRestored(fixture);
  });
});

describe('deleting the files of the segment with an abort marker under a running broker', () => {
  async function withoutMarker(filesMax?: number): Promise<ScrubberFixture> {
    const fixture = await cluster([1], filesMax);
    await writeInTransaction(fixture, 'aborted', 0);
    await endTransaction(fixture, 'abort');
    for (const value of VALUES) {
      await fixture.produced(1, [value]);
      await fixture.time.advance(200);
    }
    deleteSegment(fixture, VALUES.length + 1, '');
    await fixture.time.advance(301_000);
    return fixture;
  }

  async function fetchAborted(fixture: ScrubberFixture) {
    const response = fixture.fetch(1, VALUES.length, { maxWaitMs: 500, isCommitted: true });
    await fixture.time.advance(1000);
    return response.outcome;
  }

  test('is undone from the open file, with the transaction index and its checksum', async () => {
    const fixture = await withoutMarker();
    expect(await fetchAborted(fixture)).toMatchObject({ abortedTransactions: [{ firstOffset: VALUES.length }] });
    expect(fixture.disk(1).list(DIR)).toContainEqual(expect.stringMatching(/\.txncrc$/));
  });

  test('does not make the aborted record look committed if the file was closed', async () => {
    const fixture = await withoutMarker(4);
    expect(await fetchAborted(fixture)).toMatchObject({ error: 'KAFKA_STORAGE_ERROR' });
    expect(fixture.broker(1).server.scrubber.corruptRanges()).toMatchObject([{ state: 'unrepairable' }]);
  });
});
