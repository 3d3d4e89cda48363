import { TOPIC } from '@milena/replica-manager/testing';
import { ScrubberFixture } from './testing/scrubber-fixture';

const FIRST = `/data/${TOPIC.name}-0/${'0'.repeat(20)}.log`;

/** Three replicas, of which broker 3 is down and has no record. The first record is corrupt on the others. */
async function cluster(): Promise<ScrubberFixture> {
  const fixture = new ScrubberFixture({ config: { 'log.scrubber.interval.ms': '2000' } });
  await fixture.start(1, 2, 3);
  fixture.createTopic([1, 2, 3], {}, { 'segment.ms': '100' });
  await fixture.time.advance(200);
  fixture.kill(3);
  fixture.changePartition({ isr: [1, 2] });
  for (const value of ['a', 'b', 'c']) {
    await fixture.time.advance(200);
    await fixture.produced(1, [value]);
  }
  await fixture.time.advance(1000);
  for (const id of [1, 2]) fixture.disk(id).flipBits(FIRST, 65, 1);
  await fixture.time.advance(20_000);
  return fixture;
}

function discard(fixture: ScrubberFixture, id: number) {
  const request = { topicId: TOPIC.id, partition: 0, validateOnly: false };
  return fixture.time.resolve(fixture.broker(id).server.scrubber.discardCorrupt(request), 60_000);
}

describe('discarding corrupt records', () => {
  test('is rejected while a replica is down', async () => {
    const fixture = await cluster();
    expect(await discard(fixture, 1)).toMatchObject({ error: { code: 'OPERATION_NOT_ATTEMPTED' } });
    expect(fixture.broker(1).server.scrubber.corruptRanges()).toMatchObject([{ state: 'unrepairable' }]);
  });

  test('lets consumers and a follower pass the range', async () => {
    const fixture = await cluster();
    await fixture.start(3);
    await fixture.time.advance(20_000);
    expect(fixture.partition.isr).not.toContain(3);
    expect(await discard(fixture, 1)).toMatchObject({
      value: { ranges: [{ lost: [{ startOffset: 0, endOffset: 1 }] }] },
    });
    for (const id of [2, 3]) expect(await discard(fixture, id)).toMatchObject({ ok: true });
    await fixture.time.advance(20_000);
    expect([1, 2, 3].flatMap((id) => fixture.broker(id).server.scrubber.corruptRanges())).toEqual([]);
    expect(fixture.partition.isr).toContain(3);
    expect(fixture.disk(1).list(`/data/${TOPIC.name}-0`)).not.toContain('stale-producer-state');
    expect((await fixture.readable(fixture.partition.leader))[0]).toBe('b');
  });
});

test('a discard does not give up a record that a follower has above its high watermark', async () => {
  const fixture = new ScrubberFixture({ config: { 'log.scrubber.interval.ms': '2000' } });
  await fixture.start(1, 2);
  fixture.createTopic([1, 2], {}, { 'segment.ms': '1000' });
  await fixture.time.advance(200);
  await fixture.produced(1, ['a']);
  // The follower has the record, but has not checkpointed a high watermark above it.
  fixture.kill(2);
  fixture.changePartition({ isr: [1] });
  await fixture.time.advance(100);
  await fixture.produced(1, ['b']);
  await fixture.time.advance(2000);
  await fixture.produced(1, ['c']);
  for (const position of [65, 69 + 65]) fixture.disk(1).flipBits(FIRST, position, 1);
  await fixture.time.advance(20_000);
  await fixture.start(2);
  await fixture.time.advance(20_000);
  expect(await discard(fixture, 1)).toMatchObject({
    value: { ranges: [{ lost: [{ startOffset: 1, endOffset: 2 }] }] },
  });
  expect(await fixture.readable(1)).toEqual(['a', 'c']);
});
