import { listGroups, metadata, offsetFetch } from '@milena/kafka-protocol';
import { OFFSETS_TOPIC, type MetadataRecord } from '@milena/metadata';
import { errorCode, type ErrorName, type ProducerId } from '@milena/model';
import { createRecordingTracer } from '@milena/platform/testing';
import { endTransaction, testUuid, TOPIC, writeInTransaction } from '@milena/replica-manager/testing';
import { CoordinatedLink } from '../../testing/coordinated-link';
import { LINK } from '../../testing/mirror-fixture';

const waitingFor = (fixture: CoordinatedLink) => fixture.status.promotions.map((each) => each.waitingFor);
const promoted = (fixture: CoordinatedLink) =>
  fixture.time.runUntil(() => fixture.mirror()?.state === 'promoted', 10_000);
const cutover = (fixture: CoordinatedLink) => fixture.log.image.mirrorPartition(fixture.mirror()!.topicId, 0)?.cutover;

/** Starts a link whose next round is far away, so that only a promotion syncs. */
async function startWithoutRounds(): Promise<CoordinatedLink> {
  const fixture = await CoordinatedLink.start({ config: { 'mirror.sync.interval.ms': '600000' } });
  await fixture.commit(fixture.source, 'g', 1);
  await fixture.link();
  return fixture;
}

function failGroups(fixture: CoordinatedLink, error: ErrorName): void {
  fixture.rewrite(offsetFetch, (response) => ({
    ...response,
    groups: response.groups.map((each) => ({ ...each, errorCode: errorCode(error) })),
  }));
}

/** Commits the first offset of group `g` in a transaction at the source. Returns a function that commits that. */
async function holdFirstOffset(fixture: CoordinatedLink) {
  const groups = await fixture.groupsOf(fixture.source, 'g');
  const transaction = { producerId: 7 as ProducerId, producerEpoch: 0 };
  const topics = [{ topic: TOPIC.name, partitions: [{ partition: 0, offset: 2, leaderEpoch: -1, metadata: '' }] }];
  await fixture.time.resolve(
    groups.commitOffsets({ groupId: 'g', generationId: -1, memberId: '', topics, transaction }),
  );
  const end = { ...transaction, outcome: 'commit', coordinatorEpoch: 0, endsEpoch: false } as const;
  return () => fixture.time.resolve(groups.endTransaction(groups.partitionFor('g'), end, 1_000));
}

/** Starts a link with 50 partitions, whose source lists 5,001 more groups with members. */
async function startLarge(): Promise<CoordinatedLink> {
  const fixture = await CoordinatedLink.start({ config: { 'mirror.sync.interval.ms': '600000' } });
  const { source } = fixture;
  const partition = source.topicRecords([1])[1];
  source.log.append(
    Array.from({ length: 49 }, (_, index) => ({ ...partition, partitionId: index + 1 }) as MetadataRecord),
  );
  const groups = await fixture.groupsOf(source, 'g');
  await fixture.link();
  const offsetsTopic = source.log.image.topicByName(OFFSETS_TOPIC)!;
  const others = Array.from({ length: 5_001 }, (_, index) => ({
    groupId: `other${index}`,
    protocolType: 'consumer',
    groupState: 'Stable',
  }));
  fixture.rewrite(listGroups, (response, brokerId) => ({
    ...response,
    groups: [
      ...response.groups,
      ...others.filter(({ groupId }) => offsetsTopic.partition(groups.partitionFor(groupId))?.leader === brokerId),
    ],
  }));
  return fixture;
}

describe('a promotion of more than 250,000 pairs of a group and a partition', () => {
  it.each([
    ['shows', ''],
    ['hides', OFFSETS_TOPIC],
  ])("waits for a transaction with a group's first offset if the source %s its offsets topic", async (_, hidden) => {
    const fixture = await startLarge();
    fixture.rewrite(metadata, (response) => ({
      ...response,
      topics: response.topics.filter(({ name }) => name !== hidden),
    }));
    const commit = await holdFirstOffset(fixture);
    fixture.promote({ idleMs: 0 });
    await fixture.rounds(2);
    expect(fixture.status.promotions).toMatchObject([{ message: expect.stringContaining("group 'g'") }]);
    await commit();
    expect(await promoted(fixture)).toBe(true);
    expect(await fixture.committed('g')).toBe('2');
  });

  it('does not request every pair if the offsets topic of the source has no open transaction', async () => {
    const fixture = await startLarge();
    fixture.promote({ idleMs: 0 });
    expect(await promoted(fixture)).toBe(true);
    const sizes = fixture.requests.flatMap(({ apiKey, bytes }) => (apiKey === offsetFetch.key ? bytes : []));
    expect(sizes.reduce((sum, each) => sum + each)).toBeLessThan(250_000);
  });
});

describe('a promotion', () => {
  it('waits for producers and transactions, is one trace, and is followed by a report of later records', async () => {
    const tracer = createRecordingTracer();
    const fixture = await CoordinatedLink.start({ tracerOf: () => tracer });
    const { source } = fixture;
    await fixture.commit(source, 'g', 1);
    await fixture.member(source, 'g', 'join');
    await fixture.link();
    const request = tracer.startSpan('promote');
    fixture.promote({ traceparent: request.context!.traceparent });
    for (let sequence = 0; sequence < 4; sequence++) await writeInTransaction(source, 'k', sequence);
    expect(fixture.status.promotions).toMatchObject([{ waitingFor: 'source-idle', activeSourceGroups: ['g'] }]);
    await fixture.rounds(3);
    expect(waitingFor(fixture)).toEqual(['transactions']);
    await endTransaction(source, 'commit');
    expect(await promoted(fixture)).toBe(true);
    await fixture.time.advance(500);
    expect(cutover(fixture)).toEqual({ mirrorEndOffset: 8, sourceEndOffset: 8, mirrorStableOffset: 8 });
    expect(fixture.log.image.mirrorLink(LINK.id)?.state).toBe('promoted');

    await source.produced(1, ['late', 'later']);
    fixture.createSourceTopic('other', testUuid(51));
    await fixture.rounds(2);
    expect(fixture.status).toMatchObject({
      promotions: [],
      warnings: expect.arrayContaining([expect.objectContaining({ kind: 'source-written', offsetCount: 2 })]),
    });
    expect(fixture.warnings.toSorted()).toEqual(['source-written events', 'topic-skipped other']);
    expect(fixture.mirror('other')).toBeUndefined();
    expect(tracer.outline(tracer.spans.find(({ name }) => name === 'promote')!)).toEqual([
      'promote',
      '  mirror promotion',
      ...['source-idle', 'transactions', 'source-idle'].map((reason) => `    wait for ${reason}`),
      ...['sync topics', 'sync configs', 'sync group offsets', 'check end offsets', 'make writable'].map(
        (step) => `    ${step}`,
      ),
    ]);
  });

  it('of a link takes along the topics, configs and offsets of the last moment', async () => {
    const fixture = await startWithoutRounds();
    fixture.promote();
    await fixture.time.advance(1_000);
    fixture.createSourceTopic('last', testUuid(51));
    fixture.source.log.append([
      { type: 'ConfigRecord', resourceType: 'TOPIC', resourceName: TOPIC.name, name: 'retention.ms', value: '-1' },
    ]);
    await fixture.commit(fixture.source, 'g', 3, 'end');
    expect(await promoted(fixture)).toBe(true);
    expect(fixture.mirror('last')?.state).toBe('promoted');
    expect(fixture.log.image.configValue({ type: 'TOPIC', name: TOPIC.name }, 'retention.ms')).toBe('-1');
    expect(await fixture.committed('g')).toBe('3end');
  });

  it.each<[string, (fixture: CoordinatedLink) => void]>([
    [
      'a broker cannot list its groups',
      (fixture) =>
        fixture.rewrite(listGroups, (response, id) =>
          id === 2 ? { errorCode: errorCode('COORDINATOR_NOT_AVAILABLE'), groups: [] } : response,
        ),
    ],
    ['a group may not be read', (fixture) => failGroups(fixture, 'GROUP_AUTHORIZATION_FAILED')],
    ['a transaction commits an offset', (fixture) => failGroups(fixture, 'UNSTABLE_OFFSET_COMMIT')],
    [
      'a known group has no coordinator',
      (fixture) => {
        fixture.rewrite(listGroups, (response) => ({ ...response, groups: [] }));
        failGroups(fixture, 'NOT_COORDINATOR');
      },
    ],
  ])('waits while %s', async (_, disturb) => {
    const fixture = await CoordinatedLink.start();
    await fixture.commit(fixture.source, 'g', 1);
    await fixture.link();
    disturb(fixture);
    fixture.promote({ idleMs: 0, names: [TOPIC.name] });
    await fixture.rounds(4);
    expect(waitingFor(fixture)).toEqual(['group-offsets']);
    fixture.rewrite(listGroups, undefined);
    fixture.rewrite(offsetFetch, undefined);
    expect(await promoted(fixture)).toBe(true);
    expect(fixture.log.image.mirrorLink(LINK.id)?.state).toBe('active');
  });

  it.each([7, 9])("waits for a transaction with a group's first offset, with OffsetFetch %i", async (version) => {
    const fixture = await CoordinatedLink.start();
    fixture.limitVersion(offsetFetch, version);
    await fixture.link();
    const commit = await holdFirstOffset(fixture);
    fixture.promote({ idleMs: 0 });
    await fixture.rounds(3);
    expect(waitingFor(fixture)).toEqual(['group-offsets']);
    await commit();
    expect(await promoted(fixture)).toBe(true);
    expect(await fixture.committed('g')).toBe('2');
  });

  it('waits while the list of all source topics lacks its topic, whose offsets would be left out', async () => {
    const fixture = await startWithoutRounds();
    fixture.rewrite(metadata, (response) => {
      const isList = response.topics.some(({ isInternal }) => isInternal);
      return isList ? { ...response, topics: response.topics.filter(({ name }) => name !== TOPIC.name) } : response;
    });
    fixture.promote({ idleMs: 0, names: [TOPIC.name] });
    await fixture.rounds(4);
    expect(waitingFor(fixture)).toEqual(['sync']);
  });

  it('begins again if the source is written while the offsets are synced', async () => {
    const fixture = await startWithoutRounds();
    fixture.rewrite(listGroups, (response) => {
      fixture.rewrite(listGroups, undefined);
      fixture.source.produce(1, ['late']);
      return response;
    });
    fixture.promote({ names: [TOPIC.name] });
    expect(await promoted(fixture)).toBe(true);
    expect(cutover(fixture)?.mirrorEndOffset).toBe(4);
  });

  it('is cancelled by resume, and is completed by the next coordinator', async () => {
    const fixture = await CoordinatedLink.start();
    await fixture.link({ replicationFactor: 2 });
    fixture.promote();
    await fixture.rounds();
    fixture.change({ action: 'resume', truncates: false, acceptsMissedTombstones: false });
    await fixture.rounds(3);
    expect([fixture.mirror()?.state, waitingFor(fixture)]).toEqual(['mirroring', []]);
    fixture.promote();
    await fixture.rounds();
    const { coordinatorId } = fixture;
    fixture.kill(coordinatorId);
    fixture.controller.fence(coordinatorId);
    expect(await promoted(fixture)).toBe(true);
  });
});
