import { describeConfigs, metadata } from '@milena/kafka-protocol';
import type { MetadataRecord } from '@milena/metadata';
import { errorCode, type ErrorName } from '@milena/model';
import { testUuid, TOPIC } from '@milena/replica-manager/testing';
import { CoordinatedLink } from '../../testing/coordinated-link';
import { LINK } from '../../testing/mirror-fixture';

const RESOURCE = { type: 'TOPIC', name: TOPIC.name } as const;

function setConfig(name: string, value: string | undefined): MetadataRecord {
  return {
    type: 'ConfigRecord',
    resourceType: 'TOPIC',
    resourceName: TOPIC.name,
    name,
    ...(value !== undefined && { value }),
  };
}

/** Makes these source brokers report an error for every topic. */
function hideTopics(fixture: CoordinatedLink, error: ErrorName, brokerIds: readonly number[]): void {
  fixture.rewrite(metadata, (response, brokerId) => {
    const topics = response.topics.map((each) => ({ ...each, errorCode: errorCode(error), partitions: [] }));
    return brokerIds.includes(brokerId) ? { ...response, topics } : response;
  });
}

describe('the coordinator of a link', () => {
  it('reports no conflict for the schemas topic, which another step replaces or reports', async () => {
    const fixture = await CoordinatedLink.start();
    fixture.createSourceTopic('_schemas', testUuid(51));
    const [topic, partition] = fixture.topicRecords([1]);
    fixture.log.append([
      { ...topic, name: '_schemas' },
      partition,
      { ...partition, partitionId: 1 },
    ] as MetadataRecord[]);
    await fixture.link({ mirrorsSchemas: true });
    expect(JSON.stringify(fixture.status)).toContain('schemas of its own');
    expect(fixture.warnings).toEqual([]);
  });

  it('mirrors new topics, partitions and configs, and never touches a local topic', async () => {
    const fixture = await CoordinatedLink.start({ config: { 'log.retention.ms': '1000' } });
    const { source, log } = fixture;
    source.log.append([setConfig('segment.ms', '70000')]);
    fixture.createSourceTopic('taken', testUuid(51));
    log.append(fixture.topicRecords([1]).map((each) => ({ ...each, name: 'taken' }) as MetadataRecord));
    await fixture.commit(source, 'g', 1);
    await fixture.link();
    expect(fixture.mirror()).toMatchObject({ state: 'mirroring', sourceTopicId: TOPIC.id });
    expect(Object.fromEntries(log.image.config(RESOURCE))).toMatchObject({
      'retention.ms': '604800000',
      'segment.ms': '70000',
    });
    expect([fixture.mirror('taken'), fixture.mirror('__consumer_offsets')]).toEqual([undefined, undefined]);
    expect(fixture.warnings).toEqual(['topic-conflict taken']);
    expect(fixture.status).toMatchObject({ errors: [], sourceEnds: [{ endOffsets: [3] }] });

    const partition = { ...source.topicRecords([2])[1], partitionId: 1 } as MetadataRecord;
    source.log.append([partition, setConfig('segment.ms', undefined)]);
    await fixture.rounds();
    expect(log.image.topicByName(TOPIC.name)?.partitionCount).toBe(2);
    expect(log.image.configValue(RESOURCE, 'segment.ms')).toBeUndefined();

    await fixture.rounds(2);
    const { offset } = log.image.provenance;
    await fixture.rounds(2);
    expect(log.image.provenance.offset).toBe(offset);
  });

  it('retains all records of a topic whose configs it may not read, and does not promote it', async () => {
    const fixture = await CoordinatedLink.start();
    fixture.rewrite(describeConfigs, (response) => ({
      ...response,
      results: response.results.map((each) => ({
        ...each,
        errorCode: errorCode('TOPIC_AUTHORIZATION_FAILED'),
        configs: [],
      })),
    }));
    await fixture.link();
    expect(fixture.log.image.configValue(RESOURCE, 'retention.ms')).toBe('-1');
    expect(fixture.warnings).toEqual(['config-skipped events']);
    fixture.promote({ idleMs: 0 });
    await fixture.rounds(4);
    expect(fixture.status.promotions).toMatchObject([
      { waitingFor: 'sync', message: expect.stringContaining('DESCRIBE_CONFIGS') },
    ]);
  });

  it('fails a re-created topic, but not one that a permission or a stale broker hides', async () => {
    const fixture = await CoordinatedLink.start();
    await fixture.link();
    hideTopics(fixture, 'TOPIC_AUTHORIZATION_FAILED', [1, 2]);
    await fixture.rounds(4);
    expect(fixture.warnings).toEqual(['topic-skipped events']);
    for (const brokerId of [1, 2]) {
      hideTopics(fixture, 'UNKNOWN_TOPIC_OR_PARTITION', [brokerId]);
      await fixture.rounds(4);
    }
    expect(fixture.mirror()?.state).toBe('mirroring');
    fixture.rewrite(metadata, undefined);
    fixture.source.log.append([{ type: 'RemoveTopicRecord', topicId: TOPIC.id }]);
    fixture.createSourceTopic(TOPIC.name, testUuid(52));
    fixture.source.log.append([setConfig('retention.ms', '1')]);
    await fixture.commit(fixture.source, 'g', 0);
    await fixture.rounds(3);
    expect(fixture.mirror()).toMatchObject({ state: 'failed', failure: expect.stringContaining('re-created') });
    expect(fixture.log.image.configValue(RESOURCE, 'retention.ms')).toBe('604800000');
    expect(await fixture.committed('g')).toBeUndefined();
  });

  it('reports a source that hangs, retains its last end offsets, and recovers', async () => {
    const fixture = await CoordinatedLink.start();
    fixture.source.log.append([setConfig('cleanup.policy', 'compact'), setConfig('delete.retention.ms', '20000')]);
    await fixture.link();
    const { lastSuccessMs } = fixture.status;
    expect(fixture.warnings).toEqual([]);
    fixture.hung.add(1).add(2);
    await fixture.time.advance(50_000);
    expect(fixture.status).toMatchObject({
      errors: [{ step: 'source', cause: 'unreachable' }],
      sourceEnds: [{ endOffsets: [3] }],
    });
    expect(fixture.warnings).toEqual(['tombstones-at-risk events']);
    fixture.hung.clear();
    await fixture.time.runUntil(() => fixture.status.lastSuccessMs > lastSuccessMs + 50_000, 30_000);
    expect(fixture.status.errors).toEqual([]);
  });

  it('creates nothing while the link is paused', async () => {
    const fixture = await CoordinatedLink.start();
    await fixture.link();
    fixture.change({ action: 'pause' });
    fixture.createSourceTopic('later', testUuid(51));
    await fixture.rounds(2);
    expect([fixture.mirror('later'), fixture.status.errors]).toEqual([undefined, []]);
    fixture.change({ action: 'resume', truncates: false, acceptsMissedTombstones: false });
    await fixture.time.advance(100);
    expect(fixture.mirror('later')?.state).toBe('mirroring');
  });

  it("follows the source's end offsets while the link is paused", async () => {
    const fixture = await CoordinatedLink.start();
    await fixture.link();
    fixture.change({ action: 'pause' });
    await fixture.rounds();
    await fixture.source.produced(1, ['d', 'e']);
    await fixture.rounds(2);
    expect(fixture.status).toMatchObject({ sourceEnds: [{ endOffsets: [5] }], warnings: [] });
  });

  it('tests a source, and rejects an unreachable one and its own cluster', async () => {
    const fixture = await CoordinatedLink.start();
    const request = { connection: LINK.settings.connection, topics: { include: ['ev.*'], exclude: [] } };
    const test = async () => {
      const tested = await fixture.time.resolve(fixture.coordinator.testSource(request), 30_000);
      return tested.ok ? tested.value : tested.error;
    };
    fixture.createSourceTopic('other', testUuid(51));
    expect(await test()).toEqual({
      rejection: '',
      clusterId: LINK.sourceClusterId,
      storedConnection: LINK.settings.connection,
      topics: [{ name: 'events', partitionCount: 1 }],
      findings: [],
    });
    const { clusterId } = fixture.broker(1).server.context;
    fixture.rewrite(metadata, (response) => ({ ...response, clusterId }));
    expect(await test()).toMatchObject({ rejection: expect.stringContaining('cannot mirror itself') });
    fixture.hung.add(1);
    expect(await test()).toMatchObject({ rejection: expect.stringContaining('host1:9092') });
  });
});
