import { MIRROR_FEATURE, type MetadataRecord } from '@milena/metadata';
import { testUuid, TOPIC } from '@milena/replica-manager/testing';
import { CoordinatedLink } from '../../testing/coordinated-link';
import { LINK } from '../../testing/mirror-fixture';

/** Makes `TOPIC` of the source a mirror of the cluster with this id. */
function mirrorAtSource({ source }: CoordinatedLink, sourceClusterId: string, firstWritableEpoch?: number): void {
  const ids = { topicId: TOPIC.id, linkId: LINK.id, sourceTopicId: testUuid(52) };
  const state = firstWritableEpoch === undefined ? 'paused' : 'failed-over';
  const rest = { version: 1, createdAtMs: 0, changedAtMs: 0, failure: '', promotion: undefined, firstWritableEpoch };
  source.log.append([
    { type: 'FeatureLevelRecord', name: MIRROR_FEATURE, featureLevel: 1 },
    { type: 'MirrorLinkRecord', ...LINK, state: 'paused', sourceClusterId },
    { type: 'MirrorTopicRecord', ...ids, ...rest, state },
  ]);
}

function deleteMirror(fixture: CoordinatedLink): void {
  fixture.log.append([{ type: 'RemoveTopicRecord', topicId: fixture.mirror()!.topicId }]);
}

describe('the topics of a link', () => {
  it('return after their deletion while they are read-only, but not once they were promoted', async () => {
    const fixture = await CoordinatedLink.start();
    await fixture.link();
    deleteMirror(fixture);
    await fixture.rounds(3);
    fixture.promote({ idleMs: 0, names: [TOPIC.name] });
    await fixture.rounds(4);
    expect(fixture.mirror()?.state).toBe('promoted');
    deleteMirror(fixture);
    await fixture.link({ rateLimitBytesPerSecond: 1_000_000 });
    expect(fixture.mirror()).toBeUndefined();
    fixture.log.append(fixture.topicRecords([1]));
    await fixture.rounds(2);
    expect(fixture.warnings).toEqual([]);
  });

  it('do not include a read-only mirror of this cluster, until it is writable', async () => {
    const fixture = await CoordinatedLink.start();
    const { clusterId } = fixture.broker(1).server.context;
    mirrorAtSource(fixture, clusterId);
    await fixture.link();
    expect(fixture.mirror()).toBeUndefined();
    mirrorAtSource(fixture, clusterId, 0);
    await fixture.rounds(2);
    expect(fixture.mirror()?.state).toBe('mirroring');
  });

  it('do not miss a read-only mirror of this cluster after the cutover, until it is writable', async () => {
    const fixture = await CoordinatedLink.start();
    const { clusterId } = fixture.broker(1).server.context;
    mirrorAtSource(fixture, clusterId);
    await fixture.link();
    fixture.change({ action: 'failover', cutovers: [] });
    await fixture.rounds(2);
    expect(fixture.warnings).toEqual([]);
    mirrorAtSource(fixture, clusterId, 0);
    await fixture.rounds(2);
    expect(fixture.warnings).toEqual([`topic-skipped ${TOPIC.name}`]);
  });

  it('include a mirror of a third cluster', async () => {
    const fixture = await CoordinatedLink.start();
    mirrorAtSource(fixture, testUuid(53));
    await fixture.link();
    expect(fixture.mirror()?.state).toBe('mirroring');
  });

  it('begin at the log start if they are compacted, whatever the start time is', async () => {
    const fixture = await CoordinatedLink.start();
    const config = { resourceType: 'TOPIC', resourceName: TOPIC.name, name: 'cleanup.policy', value: 'compact' };
    fixture.source.log.append([{ type: 'ConfigRecord', ...config } as MetadataRecord]);
    await fixture.link({ startTimestampMs: Math.floor(fixture.time.clock.wallMs()) + 1_000 });
    fixture.promote({ idleMs: 0 });
    await fixture.rounds(4);
    expect(fixture.log.image.mirrorPartition(fixture.mirror()!.topicId, 0)).toMatchObject({
      missedEndOffset: 0,
      cutover: { mirrorEndOffset: 3 },
    });
  });

  it.each([
    { skipsTakenNames: false, state: 'promoting' },
    { skipsTakenNames: true, state: 'promoted' },
  ])('are $state if a name is taken after the promotion has begun', async ({ skipsTakenNames, state }) => {
    const fixture = await CoordinatedLink.start();
    await fixture.link();
    fixture.promote({ skipsTakenNames });
    fixture.log.append(fixture.topicRecords([1]).map((each) => ({ ...each, name: 'taken' }) as MetadataRecord));
    fixture.createSourceTopic('taken', testUuid(51));
    await fixture.rounds(8);
    expect(fixture.mirror()?.state).toBe(state);
  });

  it('are promoted without a busy one that is excluded meanwhile', async () => {
    const fixture = await CoordinatedLink.start();
    fixture.createSourceTopic('quiet', testUuid(51));
    await fixture.link();
    fixture.promote();
    const write = async () => {
      for (let second = 0; second < 6; second += 1) {
        await fixture.source.produced(1, ['canary']);
        await fixture.rounds();
      }
    };
    await write();
    expect(fixture.mirror('quiet')?.state).toBe('promoting');
    fixture.createLink({ topics: { include: ['.*'], exclude: [TOPIC.name] } });
    await write();
    expect(fixture.mirror('quiet')?.state).toBe('promoted');
    fixture.change({
      action: 'promote',
      promotion: { id: testUuid(72), requestedAtMs: 0, idleMs: 0, traceparent: '', skipsTakenNames: false },
    });
    expect(fixture.mirror()).toMatchObject({ state: 'paused', firstWritableEpoch: undefined });
    expect(fixture.log.image.mirrorLink(LINK.id)?.state).toBe('promoted');
  });
});
