import { describeAcls, describeConfigs, listGroups, metadata } from '@milena/kafka-protocol';
import type { MetadataRecord } from '@milena/metadata';
import { errorCode } from '@milena/model';
import { testUuid, TOPIC } from '@milena/replica-manager/testing';
import { CoordinatedLink } from '../../testing/coordinated-link';
import { LINK } from '../../testing/mirror-fixture';

const PLAIN = {
  names: [] as string[],
  mirrorsAcls: false,
  mirrorsQuotas: false,
  mirrorsSchemas: false,
  replicationFactor: 0,
};

/** Runs the check for `LINK`, or for a new link if that does not exist. Returns the messages by code. */
async function check(fixture: CoordinatedLink, more: Partial<typeof PLAIN> = {}, selector = {}) {
  const preflight = { ...PLAIN, linkId: fixture.log.image.mirrorLink(LINK.id)?.id ?? '', ...more };
  const topics = { include: ['.*'], exclude: [], ...selector };
  const request = { connection: LINK.settings.connection, topics, preflight };
  const coordinator = preflight.linkId === '' ? fixture.broker(1).server.mirrorCoordinator : fixture.coordinator;
  const tested = await fixture.time.resolve(coordinator.testSource(request), 30_000);
  if (!tested.ok || tested.value.rejection !== '') throw new Error(JSON.stringify(tested));
  return Object.fromEntries(tested.value.findings.map(({ code, message }) => [code, message]));
}

const naming = (text: string): unknown => expect.stringContaining(text);

function config(resourceType: 'BROKER' | 'TOPIC', name: string, value: string): MetadataRecord {
  return { type: 'ConfigRecord', resourceType, resourceName: resourceType === 'TOPIC' ? TOPIC.name : '', name, value };
}

describe('the preflight check', () => {
  it('finds a taken name and a topic of the platform, unless they are excluded or other topics are promoted', async () => {
    const fixture = await CoordinatedLink.start();
    expect(await check(fixture, { mirrorsQuotas: true })).toEqual({});
    fixture.createSourceTopic('taken', testUuid(51));
    fixture.createSourceTopic('__amazon_msk_canary', testUuid(52));
    fixture.log.append(fixture.topicRecords([1]).map((each) => ({ ...each, name: 'taken' }) as MetadataRecord));
    await fixture.rounds();
    const both = { TOPIC_NAME_TAKEN: naming(': taken.'), PLATFORM_TOPIC: naming(': __amazon_msk_canary.') };
    expect(await check(fixture)).toEqual(both);
    await fixture.link();
    expect(await check(fixture)).toEqual(both);
    expect(await check(fixture, { names: [TOPIC.name] })).toEqual({});
    expect(await check(fixture, {}, { exclude: ['taken', '__amazon.*'] })).toEqual({
      TOPIC_EXCLUDED: naming('canary'),
    });
  });

  it('finds a topic that cannot be created, unless it is excluded or other topics are promoted', async () => {
    const fixture = await CoordinatedLink.start();
    fixture.createSourceTopic('a.b', testUuid(51));
    fixture.log.append(fixture.topicRecords([1]).map((each) => ({ ...each, name: 'a_b' }) as MetadataRecord));
    await fixture.link();
    expect(await check(fixture)).toEqual({ SYNC_FAILING: naming("'a.b' collides with") });
    expect(await check(fixture, { names: [TOPIC.name] })).toEqual({});
    expect(await check(fixture, {}, { exclude: ['a.b'] })).toEqual({});
  });

  it('finds a step that keeps failing', async () => {
    const fixture = await CoordinatedLink.start();
    await fixture.link();
    fixture.rewrite(listGroups, (response) => ({ ...response, errorCode: errorCode('COORDINATOR_LOAD_IN_PROGRESS') }));
    await fixture.rounds();
    expect(await check(fixture)).toEqual({});
    await fixture.rounds(4);
    expect(await check(fixture)).toEqual({ SYNC_FAILING: naming('groups') });
  });

  it('finds a group that has members here or is ahead, unless other topics are promoted', async () => {
    const fixture = await CoordinatedLink.start();
    fixture.createSourceTopic('other', testUuid(51));
    await fixture.commit(fixture.source, 'g', 1);
    await fixture.link();
    expect(await check(fixture)).toEqual({});
    await fixture.member(fixture, 'g', 'join');
    await fixture.rounds(2);
    expect(await check(fixture)).toEqual({ GROUP_DIVERGED: naming("'g' has members") });
    await fixture.member(fixture, 'g', 'leave');
    await fixture.commit(fixture, 'g', 3);
    await fixture.rounds(2);
    expect(await check(fixture)).toEqual({ GROUP_DIVERGED: naming("'g' is ahead") });
    expect(await check(fixture, { names: ['other'] })).toEqual({});
  });

  it('finds a group that has not consumed the records before the start time, until it has', async () => {
    const fixture = await CoordinatedLink.start();
    await fixture.commit(fixture.source, 'g', 1);
    await fixture.link({ startTimestampMs: Math.floor(fixture.time.clock.wallMs()) + 1_000 });
    expect(await check(fixture)).toEqual({ GROUP_DIVERGED: naming("'g' has not consumed") });
    await fixture.commit(fixture.source, 'g', 3);
    await fixture.rounds(2);
    expect(await check(fixture)).toEqual({});
  });

  it('finds a source topic that was re-created during a pause, and reports what it cannot check', async () => {
    const fixture = await CoordinatedLink.start();
    await fixture.link();
    fixture.change({ action: 'pause' });
    fixture.source.log.append([{ type: 'RemoveTopicRecord', topicId: fixture.mirror()!.sourceTopicId }]);
    fixture.createSourceTopic(TOPIC.name, testUuid(51));
    await fixture.rounds(2);
    expect(await check(fixture)).toEqual({
      TOPIC_UNREADABLE: naming('re-created'),
      SYNC_NOT_CHECKED: naming('paused'),
    });
  });

  it('finds a topic that was deleted after its promotion', async () => {
    const fixture = await CoordinatedLink.start();
    await fixture.link();
    fixture.promote({ idleMs: 0, names: [TOPIC.name] });
    await fixture.rounds(4);
    expect(await check(fixture)).toEqual({});
    fixture.log.append([{ type: 'RemoveTopicRecord', topicId: fixture.mirror()!.topicId }]);
    await fixture.rounds();
    expect(await check(fixture)).toEqual({ TOPIC_DELETED: naming(TOPIC.name) });
  });

  it('finds, as a verification does, a topic that became compacted after its mirror skipped old records', async () => {
    const fixture = await CoordinatedLink.start();
    const verify = async () => {
      const { topicId } = fixture.mirror()!;
      const { mirrorFetchers } = fixture.broker(fixture.log.image.partition(topicId, 0)!.leader).server;
      const request = { topicId, partition: 0, fromOffset: 0, endOffset: -1, unresolved: [] };
      const step = await fixture.time.resolve(mirrorFetchers.verify(request));
      return { differences: step.ok ? step.value.differences : step.error, findings: await check(fixture) };
    };
    await fixture.link({ startTimestampMs: Math.floor(fixture.time.clock.wallMs()) + 1_000 });
    expect(await verify()).toEqual({ differences: [], findings: {} });
    fixture.source.log.append([config('TOPIC', 'cleanup.policy', 'compact')]);
    await fixture.rounds(2);
    expect(await verify()).toEqual({
      differences: [{ kind: 'missing', startOffset: 0, endOffset: 3 }],
      findings: { KEYS_SKIPPED: naming(TOPIC.name) },
    });
    fixture.log.append([{ type: 'RemoveTopicRecord', topicId: fixture.mirror()!.topicId }]);
    await fixture.rounds(4);
    expect(await verify()).toEqual({ differences: [], findings: {} });
  });

  it('ends with a finding, which can be accepted, if the source stops responding', async () => {
    const fixture = await CoordinatedLink.start();
    fixture.rewrite(metadata, (response) => {
      fixture.hung.add(1).add(2);
      return response;
    });
    expect(await check(fixture)).toEqual({ CHECK_INCOMPLETE: naming(' ms') });
  });

  it('finds schemas that stay behind, unless there are none or their topic is named', async () => {
    const fixture = await CoordinatedLink.start({ config: { 'schema.registry.topic': TOPIC.name } });
    expect(await check(fixture)).toEqual({ SCHEMAS_LEFT_BEHIND: naming('--schemas') });
    expect(await check(fixture, {}, { exclude: ['ev.*'] })).toHaveProperty('SCHEMAS_LEFT_BEHIND');
    expect(await check(fixture, {}, { include: ['orders'] })).toEqual({ SCHEMAS_NOT_SELECTED: naming('--schemas') });
    expect(await check(fixture, {}, { exclude: [TOPIC.name] })).toEqual({});
    expect(await check(fixture, { mirrorsSchemas: true })).toEqual({});
    const empty = await CoordinatedLink.start();
    expect(await check(empty, { mirrorsSchemas: true })).toEqual({ SCHEMAS_NOT_MIRRORED: naming('does not show') });
    empty.createSourceTopic('_schemas', testUuid(51));
    await empty.rounds();
    expect(await check(empty)).toEqual({});
  });

  it('finds a source without an authorizer, and missing permissions', async () => {
    const fixture = await CoordinatedLink.start();
    fixture.rewrite(describeAcls, (response) => ({ ...response, errorCode: errorCode('SECURITY_DISABLED') }));
    expect(await check(fixture, { mirrorsAcls: true })).toEqual({ ACLS_UNREADABLE: naming('no authorizer') });
    fixture.rewrite(describeConfigs, (response) => ({
      ...response,
      results: response.results.map((each) => ({ ...each, errorCode: errorCode('TOPIC_AUTHORIZATION_FAILED') })),
    }));
    expect(await check(fixture)).toEqual({ TOPIC_UNREADABLE: naming('needs DESCRIBE_CONFIGS') });
    fixture.rewrite(metadata, (response) => ({
      ...response,
      topics: response.topics.map((each) => ({ ...each, topicAuthorizedOperations: 1 << 8 })),
    }));
    expect(await check(fixture)).toEqual({ TOPIC_UNREADABLE: naming('needs READ') });
  });

  it('finds broker defaults that differ, until this cluster or the source topic sets them', async () => {
    const fixture = await CoordinatedLink.start();
    fixture.source.log.append([
      config('BROKER', 'min.insync.replicas', '2'),
      config('BROKER', 'compression.type', 'zstd'),
    ]);
    fixture.log.append([config('BROKER', 'unclean.leader.election.enable', 'true')]);
    await fixture.rounds();
    expect(await check(fixture)).toEqual({
      DURABILITY_REDUCED: naming('min.insync.replicas 1 instead of 2, unclean.leader.election.enable true instead'),
      DEFAULTS_DIFFER: naming('compression.type from zstd to producer'),
    });
    fixture.log.append([config('BROKER', 'min.insync.replicas', '2'), config('BROKER', 'compression.type', 'zstd')]);
    fixture.source.log.append([config('TOPIC', 'unclean.leader.election.enable', 'false')]);
    await fixture.rounds();
    expect(await check(fixture)).toEqual({});
  });

  it('finds fewer replicas, unless the link sets their number', async () => {
    const fixture = await CoordinatedLink.start();
    fixture.rewrite(metadata, (response) => ({
      ...response,
      topics: response.topics.map((topic) => ({
        ...topic,
        partitions: topic.partitions.map((each) => ({ ...each, replicaNodes: [1, 2, 3] })),
      })),
    }));
    expect(await check(fixture)).toEqual({ DURABILITY_REDUCED: naming('replication factor 2 instead of 3') });
    expect(await check(fixture, { replicationFactor: 2 })).toEqual({});
  });
});
