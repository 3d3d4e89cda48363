import { fetch, metadata } from '@milena/kafka-protocol';
import type { MirrorLinkSettings } from '@milena/metadata';
import { testUuid, TOPIC } from '@milena/replica-manager/testing';
import { MirrorFixture } from '../../testing/mirror-fixture';

/** Mirrors one batch per value, and then pauses the mirror. */
async function mirrored(values: readonly string[], settings: Partial<MirrorLinkSettings> = {}) {
  const fixture = new MirrorFixture();
  const { source, time } = fixture;
  await source.start(1, 2);
  await fixture.start(1, 2);
  source.createTopic([1, 2], {}, { 'min.insync.replicas': '1' });
  fixture.createLink();
  await time.advance(50);
  for (const value of values) await source.produced(1, [value]);
  fixture.createMirror([1, 2]);
  await time.advance(2_000);
  fixture.changeMirror({ state: 'paused' });
  fixture.createLink(settings);
  await time.advance(1_000);
  return fixture;
}

/** Takes steps as the gateway does. Returns their sum, or the first error code. */
async function verify(fixture: MirrorFixture, brokerId = 1) {
  const found = { steps: 0, equal: 0, differences: [] as string[], range: [Infinity, -1] };
  let fromOffset = 0;
  for (let endOffset = -1; found.steps === 0 || fromOffset < endOffset; found.steps += 1) {
    const request = { topicId: TOPIC.id, partition: 0, fromOffset, endOffset, unresolved: [] };
    const step = await fixture.time.resolve(fixture.broker(brokerId).server.mirrorFetchers.verify(request));
    if (!step.ok) return step.error.code;
    ({ nextOffset: fromOffset, endOffset } = step.value);
    found.equal += step.value.equalBatchCount;
    found.differences.push(...step.value.differences.map((at) => `${at.kind} ${at.startOffset}-${at.endOffset}`));
    found.range = [Math.min(found.range[0]!, step.value.startOffset), endOffset];
  }
  return found;
}

describe('the verification of a mirror partition', () => {
  it('compares the offsets that both sides have', async () => {
    const fixture = await mirrored(['a', 'b', 'c']);
    await fixture.source.produced(1, ['not mirrored yet']);
    fixture.source.deleteRecords(1, 1);
    expect(await verify(fixture)).toMatchObject({ equal: 2, differences: [], range: [1, 3] });
    expect(await verify(await mirrored([]))).toMatchObject({ equal: 0, differences: [], range: [0, 0] });
  });

  it('finds records that an unclean election at the source has removed or replaced', async () => {
    const fixture = await mirrored(['a']);
    const { source, time } = fixture;
    source.kill(2);
    source.changePartition({ isr: [1] });
    fixture.changeMirror({ state: 'mirroring' });
    await time.advance(100);
    for (const value of ['b', 'c', 'd']) await source.produced(1, [value]);
    await time.advance(2_000);
    fixture.changeMirror({ state: 'paused' });
    fixture.createLink({
      connection: { bootstrapServers: [{ host: 'host2', port: 1 }], tls: undefined, sasl: undefined },
    });
    source.kill(1);
    source.changePartition({ leader: 2, isr: [2] });
    await source.start(2);
    await source.produced(2, ['x']);
    expect(await verify(fixture)).toMatchObject({ equal: 1, differences: ['different 1-2', 'extra 2-4'] });
  });

  it('finds batches that the mirror lacks', async () => {
    const fixture = await mirrored(['a']);
    for (const value of ['b', 'c']) await fixture.source.produced(1, [value]);
    fixture.rewrite(fetch, (response) => {
      const [topic] = response.responses;
      const partitions = (topic?.partitions ?? []).map((part) => {
        const { records } = part;
        return { ...part, records: records?.subarray(records.length / 2) ?? null };
      });
      return { ...response, responses: topic === undefined ? [] : [{ ...topic, partitions }] };
    });
    fixture.changeMirror({ state: 'mirroring' });
    await fixture.time.advance(2_000);
    fixture.rewrite(fetch, undefined);
    expect(await verify(fixture)).toMatchObject({ equal: 2, differences: ['missing 1-2'] });
  });

  it('ends at the cutover of a writable topic', async () => {
    const fixture = await mirrored(['a', 'b']);
    const raised = { type: 'PartitionChangeRecord', topicId: TOPIC.id, partitionId: 0, leaderEpoch: 5 } as const;
    const topic = { ...fixture.log.image.mirrorTopic(TOPIC.id)!, state: 'failed-over', firstWritableEpoch: 5 } as const;
    fixture.log.append([{ type: 'MirrorTopicRecord', ...topic }, raised]);
    await fixture.time.advance(1_000);
    await fixture.source.produced(1, ['there']);
    expect((await fixture.produced(1, ['here'])).error).toBe('NONE');
    expect(await verify(fixture)).toMatchObject({ equal: 2, differences: [], range: [0, 2] });
  });

  it("stays within the link's rate limit", async () => {
    const fixture = await mirrored(Array(10).fill('x'.repeat(1_000)), { rateLimitBytesPerSecond: 1_000 });
    const startMs = fixture.time.clock.monotonicMs();
    expect(await verify(fixture)).toMatchObject({ steps: 10, equal: 10 });
    expect(fixture.time.clock.monotonicMs() - startMs).toBeGreaterThan(9_000);
  });

  it('fails on a follower, and if the source has another topic', async () => {
    const fixture = await mirrored(['a']);
    fixture.rewrite(metadata, (response) => ({
      ...response,
      topics: response.topics.map((topic) => ({ ...topic, topicId: testUuid(99) })),
    }));
    expect([await verify(fixture, 2), await verify(fixture)]).toEqual([
      'NOT_LEADER_OR_FOLLOWER',
      'INCONSISTENT_TOPIC_ID',
    ]);
  });
});
