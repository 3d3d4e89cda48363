import { mirrorCoordinatorRpcs } from '@milena/cluster-protocol';
import { listGroups, offsetFetch } from '@milena/kafka-protocol';
import { INITIAL_MIRROR_PARTITION, OFFSETS_TOPIC } from '@milena/metadata';
import { linkCoordinator } from '@milena/mirror';
import { errorCode, NO_NODE, offset, producerId } from '@milena/model';
import { statusOf, type Channel, type UnaryOutcome } from '@milena/platform';
import { TOPIC, type ClusterFixtureOptions } from '@milena/replica-manager/testing';
import { CoordinatedLink } from '../../testing/coordinated-link';
import { LINK } from '../../testing/mirror-fixture';

const { commitMirrorOffsets } = mirrorCoordinatorRpcs;

async function compare(fixture: CoordinatedLink) {
  const request = { linkId: LINK.id, topicIds: [], afterGroupId: '' };
  const compared = await fixture.time.resolve(fixture.coordinator.compareOffsets(request));
  return compared.ok ? compared.value : compared.error;
}

/** Sends an offset of group `g` as the coordinator of the link does. */
async function sendOffset(fixture: CoordinatedLink, sequence: number, fields: object) {
  const { topicId, version: topicVersion } = fixture.mirror()!;
  const located = await (await fixture.groupsOf(fixture, 'g')).locate('g');
  const { mirrorCoordinator } = fixture.broker(located.ok ? located.value.nodeId : -1).server;
  const source = { sourceOffset: 1, metadata: '', hasChanged: true, isFirstSync: false };
  const ends = { leaderEpoch: 0, highWatermark: 5, logEndOffset: 5 };
  const offsets = [{ topicId, topicVersion, partition: 0, ...source, ...ends, ...fields }];
  const header = { linkId: LINK.id, metadataOffset: fixture.log.image.provenance.offset, sequence, endsReadAtMs: 0 };
  return fixture.time.resolve(
    mirrorCoordinator.commitOffsets({ ...header, validateOnly: false, groups: [{ groupId: 'g', offsets }] }),
  );
}

/** Returns fixture options with which every CommitMirrorOffsets call passes through `intercept`. */
function interceptingCommits(
  intercept: (request: Uint8Array, send: (request: Uint8Array) => Promise<UnaryOutcome>) => Promise<UnaryOutcome>,
): ClusterFixtureOptions {
  const wrap = (channel: Channel): Channel => ({
    unary(method, request, options) {
      const send = (bytes: Uint8Array) => channel.unary(method, bytes, options);
      return method === commitMirrorOffsets.method ? intercept(request, send) : send(request);
    },
    openStream: (method, handlers) => channel.openStream(method, handlers),
    get isConnected() {
      return channel.isConnected;
    },
    close: () => channel.close(),
  });
  return {
    wrapConnector: (connector) => ({ connect: (endpoint, purpose) => wrap(connector.connect(endpoint, purpose)) }),
  };
}

const topicsAt = (at: number) => [
  { topic: TOPIC.name, partitions: [{ partition: 0, offset: at, leaderEpoch: -1, metadata: '' }] },
];

const ALL = { linkId: '', topicIds: [] };
const TRUNCATE = { action: 'resume', truncates: true, acceptsMissedTombstones: false } as const;

/** Mirrors offsets 1 and 5 of two groups. The source then hangs, and the mirror is stopped to be truncated to 3. */
async function stoppedAtTruncation(controllerClockOffsetMs: number, options?: ClusterFixtureOptions) {
  const fixture = await CoordinatedLink.start(options);
  fixture.controllerClockOffsetMs = controllerClockOffsetMs;
  await fixture.source.produced(1, ['d', 'e']);
  await fixture.commit(fixture.source, 'behind', 1);
  await fixture.commit(fixture.source, 'g', 5, 'note');
  await fixture.link();
  fixture.hung.add(1).add(2);
  await fixture.rounds();
  stopAt(fixture, 3, 5);
  return fixture;
}

function stopAt(fixture: CoordinatedLink, at: number, end: number): void {
  const stop = { reason: 'source-truncated', offset: offset(at), endOffset: offset(end), message: '' } as const;
  const { topicId } = fixture.mirror()!;
  const state = fixture.log.image.mirrorPartition(topicId, 0) ?? INITIAL_MIRROR_PARTITION;
  fixture.log.append([{ type: 'MirrorPartitionRecord', topicId, partitionId: 0, ...state, stop }]);
}

/** Returns a group's offset and its metadata as `__consumer_offsets` has them, which OffsetFetch may not return. */
async function stored(fixture: CoordinatedLink, groupId: string): Promise<string | undefined> {
  const groups = await fixture.groupsOf(fixture, groupId);
  const group = groups.committedGroups(groups.partitionFor(groupId))?.groups.group(groupId);
  const committed = group?.offsets.get(TOPIC.name)?.get(0);
  return committed && `${committed.offset}${committed.metadata}`;
}

describe.each([0, -600_000, 600_000])(
  'a group offset beyond a truncation, with the controller %i ms ahead',
  (clockOffsetMs) => {
    it('moves back without the source', async () => {
      const fixture = await stoppedAtTruncation(clockOffsetMs);
      fixture.change(TRUNCATE);
      await fixture.time.advance(200);
      expect([await stored(fixture, 'g'), await stored(fixture, 'behind')]).toEqual(['3', '1']);
    });

    it('moves back at a failover if it arrived late, and a later commit stays', async () => {
      const fixture = await stoppedAtTruncation(clockOffsetMs);
      fixture.change(TRUNCATE);
      await fixture.time.advance(200);
      await fixture.commit(fixture, 'g', 5);
      await fixture.time.advance(10);
      fixture.change({ action: 'failover', cutovers: [] });
      await fixture.time.advance(10);
      await fixture.commit(fixture, 'local', 4);
      await fixture.time.advance(1_000);
      expect([await stored(fixture, 'g'), await stored(fixture, 'local')]).toEqual(['3', '4']);
    });

    it('moves back after a restart of the brokers', async () => {
      const fixture = await stoppedAtTruncation(clockOffsetMs);
      for (const id of [1, 2]) fixture.kill(id);
      fixture.change(TRUNCATE);
      await fixture.start(1, 2);
      await fixture.rounds(3);
      expect(await stored(fixture, 'g')).toBe('3');
    });
  },
);

describe('a group offset that races with a truncation', () => {
  it('is rejected if the link has read the end of the mirror before', async () => {
    const fixture = await stoppedAtTruncation(0);
    const { leaderEpoch } = fixture.log.image.partition(fixture.mirror()!.topicId, 0)!;
    fixture.change(TRUNCATE);
    await fixture.time.advance(200);
    const sent = await sendOffset(fixture, 100, { sourceOffset: 5, leaderEpoch });
    expect(sent).toMatchObject({ value: { groups: [{ error: 'FENCED_LEADER_EPOCH' }] } });
    expect(await stored(fixture, 'g')).toBe('3');
  });

  it.each([
    ['moves back', 'behind', 5, '3'],
    ['is not overwritten', 'g', 2, '2'],
  ])('%s if its write is in flight (group %s, offset %i)', async (_name, groupId, at, expected) => {
    const fixture = await stoppedAtTruncation(0);
    const groups = await fixture.groupsOf(fixture, groupId);
    const before = await stored(fixture, groupId);
    fixture.network.block('host1', 'host2');
    fixture.network.block('host2', 'host1');
    void groups.commitWithoutMember(groupId, topicsAt(at));
    fixture.change(TRUNCATE);
    await fixture.time.advance(200);
    expect(await stored(fixture, groupId)).toBe(before);
    fixture.network.healAll();
    await fixture.time.advance(3_000);
    expect(await stored(fixture, groupId)).toBe(expected);
  });

  it('is not returned to the members of its group, and moves back when they have left', async () => {
    const fixture = await stoppedAtTruncation(0);
    await fixture.member(fixture, 'g', 'join');
    fixture.change(TRUNCATE);
    await fixture.time.advance(500);
    expect([await fixture.committed('g'), await stored(fixture, 'g')]).toEqual(['3', '5note']);
    await fixture.member(fixture, 'g', 'leave');
    await fixture.time.advance(200);
    expect(await stored(fixture, 'g')).toBe('3');
  });

  it('stays after the members have left, if one has committed it since', async () => {
    const fixture = await stoppedAtTruncation(0);
    const groups = await fixture.groupsOf(fixture, 'g');
    const generationId = await fixture.member(fixture, 'g', 'join');
    fixture.change(TRUNCATE);
    await fixture.time.advance(500);
    const topics = topicsAt(4);
    const request = { groupId: 'g', generationId, memberId: 'm', knowsMemberEpochs: true, topics };
    await fixture.time.resolve(groups.commitOffsets(request));
    await fixture.member(fixture, 'g', 'leave');
    await fixture.time.advance(200);
    expect(await stored(fixture, 'g')).toBe('4');
  });

  it.each([
    ['behind', 5, 'commit', '3'],
    ['behind', 5, 'abort', '1'],
    ['g', 2, 'commit', '2'],
    ['g', 2, 'abort', '3'],
  ] as const)('waits in group %s for a transaction with offset %i to %s', async (groupId, at, outcome, expected) => {
    const fixture = await stoppedAtTruncation(0);
    const groups = await fixture.groupsOf(fixture, groupId);
    const transaction = { producerId: producerId(7), producerEpoch: 0 };
    const topics = topicsAt(at);
    const request = { groupId, generationId: -1, memberId: '', transaction, topics };
    await fixture.time.resolve(groups.commitTransactionOffsets(request, () => Promise.resolve('NONE')));
    fixture.change(TRUNCATE);
    await fixture.time.advance(1_000);
    const end = { ...transaction, outcome, coordinatorEpoch: 0, endsEpoch: false };
    expect(await fixture.time.resolve(groups.endTransaction(groups.partitionFor(groupId), end, 1_000))).toBe('NONE');
    expect(await fixture.committed(groupId)).toBe(expected);
    await fixture.time.advance(1_000);
    expect(await stored(fixture, groupId)).toBe(expected);
  });
});

describe('a group offset beyond a truncation, whose coordinator is down', () => {
  it.each<[string, (fixture: CoordinatedLink) => void]>([
    ['a failover', (fixture) => fixture.change({ action: 'failover', cutovers: [] })],
    [
      'the next truncation',
      (fixture) => {
        fixture.hung.add(1).add(2);
        stopAt(fixture, 5, 6);
        fixture.change(TRUNCATE);
      },
    ],
  ])('until after %s, moves back', async (_name, overtake) => {
    const fixture = await stoppedAtTruncation(0);
    const partitionId = (await fixture.groupsOf(fixture, 'g')).partitionFor('g');
    const offsetsTopic = fixture.log.image.topicByName(OFFSETS_TOPIC)!;
    const elect = (leader: number) =>
      fixture.log.append([{ type: 'PartitionChangeRecord', topicId: offsetsTopic.id, partitionId, leader }]);
    elect(NO_NODE);
    fixture.createLink();
    await fixture.source.produced(1, ['f']);
    fixture.hung.clear();
    fixture.change(TRUNCATE);
    const ends = () => [1, 2].flatMap((id) => fixture.broker(id).server.mirrorFetchers.describe(ALL));
    expect(await fixture.time.runUntil(() => ends()[0]?.highWatermark === 6, 60_000)).toBe(true);
    overtake(fixture);
    await fixture.time.advance(1_000);
    elect(offsetsTopic.partition(partitionId)!.leader);
    await fixture.time.advance(20);
    expect(await fixture.committed('g')).toBe('3');
    await fixture.time.advance(1_000);
    expect(await stored(fixture, 'g')).toBe('3');
  });
});

describe('a link coordinator that is too old to send the leader epoch', () => {
  it('syncs no offset of a truncated partition, and completes no promotion until it is upgraded', async () => {
    let isUpgraded = false;
    const omittingEpoch = interceptingCommits((bytes, send) => {
      const request = commitMirrorOffsets.decodeRequest(bytes);
      // Protobuf does not encode a 0, so these are the bytes of a sender that lacks the field.
      const groups = request.groups.map((group) => ({
        ...group,
        offsets: group.offsets.map((each) => ({ ...each, leaderEpoch: 0 })),
      }));
      return send(isUpgraded ? bytes : commitMirrorOffsets.encodeRequest({ ...request, groups }));
    });
    const fixture = await stoppedAtTruncation(0, omittingEpoch);
    fixture.change(TRUNCATE);
    fixture.hung.clear();
    await fixture.commit(fixture.source, 'behind', 2);
    fixture.promote();
    const outcome = async () => {
      await fixture.rounds(45);
      return { offset: await fixture.committed('behind'), state: fixture.mirror()?.state };
    };
    expect(await outcome()).toEqual({ offset: '1', state: 'promoting' });
    isUpgraded = true;
    expect(await outcome()).toEqual({ offset: '2', state: 'promoted' });
  });
});

describe('the group offsets of a link', () => {
  it.each([7, 9])('follow the source with OffsetFetch %i, up to the end of the mirror', async (version) => {
    const fixture = await CoordinatedLink.start();
    const { source } = fixture;
    fixture.limitVersion(offsetFetch, version);
    await fixture.commit(source, '__proto__', 2, 'note');
    await fixture.commit(source, 'ahead', 4, 'late');
    await fixture.commit(source, 'huge', 2n ** 63n - 1n);
    await fixture.commit(source, 'excluded', 1);
    await fixture.link({ groups: { include: ['.*'], exclude: ['ex.*'] } });
    const committed = async () => {
      const offsets = [];
      for (const groupId of ['__proto__', 'ahead', 'huge', 'excluded']) offsets.push(await fixture.committed(groupId));
      return offsets;
    };
    expect(await committed()).toEqual(['2note', '3', '3', undefined]);
    await source.produced(1, ['d']);
    await fixture.commit(source, '__proto__', 1, 'reset');
    await fixture.rounds(2);
    expect(await committed()).toEqual(['1reset', '4late', '4', undefined]);
    expect(fixture.status).toMatchObject({ groupCount: 3, errors: [], warnings: [] });
  });

  it('do not move back a group that has moved to this cluster', async () => {
    const fixture = await CoordinatedLink.start();
    await fixture.commit(fixture.source, 'g', 0);
    await fixture.link();
    await fixture.member(fixture, 'g', 'join');
    await fixture.commit(fixture.source, 'g', 1);
    await fixture.rounds(2);
    expect([await fixture.committed('g'), fixture.warnings]).toEqual(['0', ['group-skipped g']]);
    await fixture.member(fixture, 'g', 'leave');
    await fixture.commit(fixture, 'g', 3);
    await fixture.rounds(2);
    expect(await fixture.committed('g')).toBe('3');
    expect(fixture.status.warnings).toMatchObject([{ message: expect.stringContaining('ahead of the source') }]);
  });

  it('follow a reset that a new link coordinator has not seen, unless the group has had members here', async () => {
    const fixture = await CoordinatedLink.start();
    const groups = ['reset', 'moved'];
    for (const groupId of groups) await fixture.commit(fixture.source, groupId, 2);
    await fixture.link();
    for (const action of ['join', 'leave'] as const) await fixture.member(fixture, 'moved', action);
    const brokerId = linkCoordinator(fixture.log.image, LINK.id)!;
    for (const id of [1, 2]) fixture.hung.add(id);
    for (const groupId of groups) await fixture.commit(fixture.source, groupId, 1);
    fixture.kill(brokerId);
    fixture.hung.clear();
    await fixture.start(brokerId);
    await fixture.rounds(3);
    expect([await fixture.committed('reset'), await fixture.committed('moved')]).toEqual(['1', '2']);
  });

  it('follow a return to the former offset after a commit whose response was lost', async () => {
    let losesResponses = false;
    const lost = { ok: false, error: statusOf({ code: 'NETWORK_EXCEPTION', message: 'lost' }) } as const;
    const fixture = await CoordinatedLink.start(
      interceptingCommits(async (request, send) => {
        const outcome = await send(request);
        return losesResponses ? lost : outcome;
      }),
    );
    await fixture.commit(fixture.source, 'g', 1);
    await fixture.link();
    losesResponses = true;
    for (const at of [2, 1]) {
      await fixture.commit(fixture.source, 'g', at);
      await fixture.rounds(2);
      expect(await fixture.committed('g')).toBe(`${at}`);
    }
  });

  it('are synced although one source broker cannot list its groups', async () => {
    const fixture = await CoordinatedLink.start();
    for (const groupId of ['g0', 'g1']) await fixture.commit(fixture.source, groupId, 1);
    const loading = { errorCode: errorCode('COORDINATOR_LOAD_IN_PROGRESS'), groups: [] };
    fixture.rewrite(listGroups, (response, brokerId) => (brokerId === 2 ? loading : response));
    await fixture.link();
    expect([await fixture.committed('g0'), await fixture.committed('g1')].sort()).toEqual(['1', undefined]);
    const { lastSuccessMs } = fixture.status;
    await fixture.rounds(2);
    expect(fixture.status).toMatchObject({ lastSuccessMs, errors: [{ step: 'groups' }] });
    expect(await compare(fixture)).toMatchObject({ code: 'COORDINATOR_LOAD_IN_PROGRESS' });
  });

  it('reject a request that a newer one has overtaken, or that saw another state of the topic', async () => {
    const fixture = await CoordinatedLink.start();
    await fixture.commit(fixture.source, 'g', 2);
    await fixture.link();
    const { version } = fixture.mirror()!;
    const send = (sequence: number, topicVersion: number) => sendOffset(fixture, sequence, { topicVersion });
    expect(await send(1, version)).toMatchObject({ error: { code: 'NOT_COORDINATOR' } });
    expect(await send(100, version - 1)).toMatchObject({ value: { groups: [{ error: 'UNKNOWN_TOPIC_ID' }] } });
    expect(await fixture.committed('g')).toBe('2');
    await send(100, version);
    expect(await fixture.committed('g')).toBe('1');
  });

  it('are compared without counting those that the next round will sync', async () => {
    const fixture = await CoordinatedLink.start();
    for (const groupId of ['equal', 'moving', 'ahead', 'active']) await fixture.commit(fixture.source, groupId, 1);
    await fixture.link();
    await fixture.member(fixture, 'active', 'join');
    await fixture.commit(fixture, 'ahead', 3);
    const { lastSuccessMs } = fixture.status;
    await fixture.time.runUntil(() => fixture.status.lastSuccessMs > lastSuccessMs);
    await fixture.commit(fixture.source, 'moving', 2);
    expect(await compare(fixture)).toMatchObject({
      groupCount: 3,
      pendingCount: 1,
      differences: [{ groupId: 'ahead', topic: 'events', sourceOffset: 1, mirrorOffset: 3 }],
      skippedGroups: [{ groupId: 'active' }],
      nextAfter: '',
    });
    expect(await fixture.committed('moving')).toBe('1');
  });
});
