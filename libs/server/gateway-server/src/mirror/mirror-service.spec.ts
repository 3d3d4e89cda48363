import {
  changeMirrorStateRpc,
  createMirrorLinkRpc,
  mirrorCoordinatorRpcs,
  mirrorFetcherRpcs,
  mirrorVerificationRpcs,
  updateMirrorLinkRpc,
  type Plain,
  type Rpc,
} from '@milena/cluster-protocol';
import type { MirrorResponse } from '@milena/controller';
import {
  INITIAL_MIRROR_PARTITION,
  type MetadataRecord,
  type MirrorLinkSettings,
  type MirrorTopic,
} from '@milena/metadata';
import { failure, NO_OFFSET, success } from '@milena/model';
import type { MirrorPartitionStatus } from '@milena/proto/broker/broker_mirror';
import { broker, GatewayFixture, served, testUuid, topic, type ServedRpc } from '../testing/gateway-fixture';
import { DEFAULT_SETTINGS } from './link-settings';

const name = 'mirrorLinks/prod';
const linkId = testUuid(50);
const settings: MirrorLinkSettings = {
  ...DEFAULT_SETTINGS,
  connection: {
    bootstrapServers: [{ host: 'kafka', port: 9093 }],
    tls: { caCertificatesPem: 'CA', certificatePem: 'CERT', privateKeyPem: 'secret key', verifiesHostname: true },
    sasl: { mechanism: 'PLAIN', username: 'link', password: 'secret password' },
  },
};
const link = {
  type: 'MirrorLinkRecord',
  name: 'prod',
  id: linkId,
  version: 3,
  sourceClusterId: 'source',
  state: 'active',
  settings,
} as MetadataRecord;

function mirror(id: number, more: Partial<MirrorTopic> = {}): MetadataRecord {
  const stored = {
    topicId: testUuid(id),
    linkId,
    sourceTopicId: testUuid(60 + id),
    version: 1,
    createdAtMs: 0,
    changedAtMs: 0,
    failure: '',
  };
  return {
    type: 'MirrorTopicRecord',
    ...stored,
    state: 'mirroring',
    promotion: undefined,
    firstWritableEpoch: undefined,
    ...more,
  };
}

function status(
  id: number,
  partition: number,
  more: Partial<Plain<MirrorPartitionStatus>> = {},
): Plain<MirrorPartitionStatus> {
  const offsets = {
    logStartOffset: 0,
    highWatermark: 90,
    lastStableOffset: 90,
    logEndOffset: 95,
    sourceStartOffset: 0,
  };
  const source = { sourceEndOffset: 100, confirmedAgeMs: 0, lagMs: 1_500, error: '' };
  return {
    topicId: testUuid(id),
    partition,
    leaderEpoch: 5,
    ...offsets,
    ...source,
    ...more,
  } as Plain<MirrorPartitionStatus>;
}

const leads = (...partitions: Plain<MirrorPartitionStatus>[]) =>
  served(mirrorFetcherRpcs.describeMirrorPartitions, () => success({ partitions }));
const reaches = (clusterId: string, ...names: string[]) =>
  served(mirrorCoordinatorRpcs.testMirrorSource, () =>
    success({
      rejection: '',
      clusterId,
      topics: names.map((each) => ({ name: each, partitionCount: 1 })),
      findings: [],
    }),
  );
const TAKEN = { code: 'TOPIC_NAME_TAKEN', isBlocking: true, message: 'Delete it.' };
const finds = (clusterId: string) =>
  served(mirrorCoordinatorRpcs.testMirrorSource, () =>
    success({ rejection: '', clusterId, topics: [], findings: [TAKEN] }),
  );

/** Broker 1 leads both partitions of `clicks` and one of `orders`. Broker 2, which leads the other, is down. */
async function cluster(...ofBroker1: ServedRpc[]) {
  const topics = [
    ...topic('clicks', 1, [1, 1]),
    mirror(1),
    ...topic('orders', 2, [1, 2]),
    mirror(2),
    ...topic('local', 3, [1]),
  ];
  const fixture = await GatewayFixture.with([broker(1), broker(2, { fenced: true }), link, ...topics]);
  fixture.server('broker1', 9094, ...ofBroker1);
  return fixture;
}

/** Makes the controller accept an RPC, and returns the list of its requests. */
function accepted<Request>(fixture: GatewayFixture, rpc: Rpc<Request, MirrorResponse>): Request[] {
  const requests: Request[] = [];
  fixture.controller(rpc, (request) => {
    requests.push(request);
    return success({ result: success(null), metadataOffset: NO_OFFSET });
  });
  return requests;
}

describe('links', () => {
  const connection = {
    bootstrapServers: ['other:9092'],
    sasl: { mechanism: 'PLAIN', username: 'link', password: 'secret' },
  };
  const request = { name: 'mirrorLinks/new', settings: { connection, topics: { include: ['.*'] } } };

  it('are created with the cluster id that a broker has read, and with warnings', async () => {
    const fixture = await cluster(reaches('theirs', 'local', 'new'));
    const requests = accepted(fixture, createMirrorLinkRpc);
    const response = await fixture.call('MirrorService/CreateMirrorLink', request);
    expect(requests.filter(({ validateOnly }) => !validateOnly)).toMatchObject([
      {
        name: 'new',
        sourceClusterId: 'theirs',
        settings: { groups: { include: ['.*'] }, connection: { sasl: connection.sasl } },
      },
    ]);
    expect(response['warnings']).toEqual([expect.stringContaining('unencrypted')]);
    expect(JSON.stringify(response)).not.toContain('secret');
  });

  it('send the controller only the secrets that a broker has encrypted', async () => {
    const fixture = await cluster(
      served(mirrorCoordinatorRpcs.testMirrorSource, (sent) => {
        const storedConnection = { ...sent.connection, sasl: { ...sent.connection.sasl!, password: 'encrypted' } };
        return success({ rejection: '', clusterId: 'source', topics: [], findings: [], storedConnection });
      }),
    );
    const requests = [accepted(fixture, createMirrorLinkRpc), accepted(fixture, updateMirrorLinkRpc)];
    await fixture.call('MirrorService/CreateMirrorLink', request);
    await fixture.call('MirrorService/UpdateMirrorLink', { name, settings: { connection } });
    const passwords = requests.flat().map((each) => each.settings.connection.sasl?.password);
    expect(passwords).toEqual(['', 'encrypted', 'encrypted']);
  });

  it('are created despite a blocking finding only if the request accepts it', async () => {
    const fixture = await cluster(finds('theirs'));
    const requests = accepted(fixture, createMirrorLinkRpc);
    expect((await fixture.call('MirrorService/CreateMirrorLink', request)).failure?.code).toBe('POLICY_VIOLATION');
    expect(requests.filter(({ validateOnly }) => !validateOnly)).toEqual([]);
    const response = await fixture.call('MirrorService/CreateMirrorLink', { ...request, accept: [TAKEN.code] });
    expect(response['findings']).toEqual([{ code: TAKEN.code, message: TAKEN.message }]);
  });

  it('are promoted despite a blocking finding only if the request accepts it, and a dry run returns it', async () => {
    const fixture = await cluster(finds('source'));
    const requests = accepted(fixture, changeMirrorStateRpc);
    const promote = (more: object) => fixture.call('MirrorService/PromoteMirror', { name, ...more });
    expect((await promote({ accept: ['OTHER'] })).failure?.message).toContain('--accept TOPIC_NAME_TAKEN');
    expect(await promote({ validateOnly: true })).toMatchObject({ findings: [{ code: TAKEN.code, blocking: true }] });
    expect(await promote({ accept: [TAKEN.code] })).toMatchObject({ topicCount: 2 });
    expect(requests.map(({ validateOnly }) => validateOnly)).toEqual([true, false]);
  });

  it('are not promoted if their address belongs to another cluster', async () => {
    const fixture = await cluster(reaches('theirs'));
    const { failure } = await fixture.call('MirrorService/PromoteMirror', { name });
    expect(failure?.message).toMatch(/SOURCE_UNAVAILABLE.*cluster theirs/);
  });

  it('are not created if the broker cannot use the source', async () => {
    const rejection = { rejection: 'wrong password', clusterId: '', topics: [], findings: [] };
    const fixture = await cluster(served(mirrorCoordinatorRpcs.testMirrorSource, () => success(rejection)));
    const requests = accepted(fixture, createMirrorLinkRpc);
    expect((await fixture.call('MirrorService/CreateMirrorLink', request)).failure?.message).toContain(
      'wrong password',
    );
    expect(requests.filter(({ validateOnly }) => !validateOnly)).toEqual([]);
  });

  it.each([
    ['settings.topics', { topics: { include: ['*'] } }],
    ['settings.connection.bootstrap_servers[0]', { connection: { bootstrapServers: ['kafka'] } }],
    [
      'settings.connection.tls',
      { connection: { ...connection, tls: { caCertificatesPem: '-----BEGIN PRIVATE KEY-----' } } },
    ],
    [
      'settings.connection.sasl.password',
      { connection: { ...connection, sasl: { mechanism: 'PLAIN', username: 'link' } } },
    ],
  ])('reject an invalid %s', async (field, given) => {
    const { failure } = await (await cluster()).call('MirrorService/UpdateMirrorLink', { name, settings: given });
    expect(failure?.violations).toMatchObject([{ field }]);
  });

  it('keep their secrets in an update of other settings, which needs no source, and never show them', async () => {
    const fixture = await cluster();
    const requests = accepted(fixture, updateMirrorLinkRpc);
    const updated = await fixture.call('MirrorService/UpdateMirrorLink', {
      name,
      settings: { rateLimitBytesPerSecond: 9n },
    });
    expect(requests).toMatchObject([{ linkVersion: 3, settings: { ...settings, rateLimitBytesPerSecond: 9 } }]);
    for (const response of [
      updated,
      await fixture.call('MirrorService/GetMirrorLink', { name }),
      await fixture.call('MirrorService/ListMirrorLinks'),
    ]) {
      expect(JSON.stringify(response)).toContain('kafka:9093');
      expect(JSON.stringify(response)).not.toContain('secret');
    }
  });

  it('never send their stored secrets to a new address, and cannot be moved to another cluster', async () => {
    const tested: unknown[] = [];
    const fixture = await cluster(
      served(mirrorCoordinatorRpcs.testMirrorSource, (sent) => {
        tested.push(sent.connection);
        return success({ rejection: '', clusterId: 'theirs', topics: [], findings: [] });
      }),
    );
    const moved = { name, settings: { connection: { bootstrapServers: ['other:9092'] } } };
    expect((await fixture.call('MirrorService/UpdateMirrorLink', moved)).failure?.code).toBe('INCONSISTENT_CLUSTER_ID');
    expect(tested).toEqual([{ bootstrapServers: [{ host: 'other', port: 9092 }] }]);
  });
});

describe('mirror topics', () => {
  const leader = leads(status(1, 0), status(1, 1, { sourceEndOffset: 95, lagMs: 200, error: 'denied' }), status(2, 0));

  it('add up the lag of their partitions, and have none if one is unknown', async () => {
    const fixture = await cluster(leader);
    const { mirrorTopics, unreachable } = await fixture.call('MirrorService/ListMirrorTopics', { parent: name });
    const common = { mirrorLink: name, state: 'STATE_MIRRORING', stateTime: '1970-01-01T00:00:00Z', partitionCount: 2 };
    expect(mirrorTopics).toEqual([
      { ...common, name: 'topics/clicks', lag: '15', lagDuration: '1.500s', errorMessage: 'partition 1: denied' },
      { ...common, name: 'topics/orders' },
    ]);
    expect(unreachable).toContain('brokers/2');
    const { mirrorLink } = await fixture.call('MirrorService/GetMirrorLink', { name });
    expect(mirrorLink).toMatchObject({ topicCount: 2, failingTopicCount: 1 });
    expect(mirrorLink).not.toHaveProperty('lag');
  });

  it.each([
    ['0 while the source confirms it', [90, 0], [90, 0], { topic: '0', partitions: ['0', '0'] }],
    ['none if a 0 is out of date', [90, 0], [90, 60_000], { topic: undefined, partitions: ['0', undefined] }],
    ['the last known one otherwise', [95, 60_000], [90, 60_000], { topic: '5', partitions: ['5', undefined] }],
  ])('have as their lag %s', async (_, first, second, expected) => {
    const statuses = [first, second].map(([sourceEndOffset, lagMs], index) =>
      status(1, index, { sourceEndOffset: sourceEndOffset!, lagMs: lagMs! }),
    );
    const fixture = await cluster(leads(...statuses));
    const { mirrorTopics } = await fixture.call('MirrorService/ListMirrorTopics', { parent: name });
    const { mirrorPartitions } = await fixture.call('MirrorService/ListMirrorPartitions', { parent: name });
    const lags = (items: unknown) => (items as { lag?: string }[]).map(({ lag }) => lag);
    expect({ topic: lags(mirrorTopics)[0], partitions: lags(mirrorPartitions).slice(0, 2) }).toEqual(expected);
    const caughtUp = await fixture.call('MirrorService/ListMirrorTopics', { parent: name, filter: 'lag = 0' });
    expect(lags(caughtUp.mirrorTopics ?? [])).toEqual(expected.topic === '0' ? ['0'] : []);
  });

  it.each([
    ['promoted', '0'],
    ['failed-over', undefined],
  ] as const)('that were %s without a known lag have the lag %s', async (state, lag) => {
    const fixture = await cluster();
    const cutover = { mirrorEndOffset: 7, sourceEndOffset: 7, mirrorStableOffset: 7 };
    const stored = { type: 'MirrorPartitionRecord', topicId: testUuid(1), ...INITIAL_MIRROR_PARTITION, cutover };
    const partitions = [0, 1].map((partitionId) => ({ ...stored, partitionId }) as unknown as MetadataRecord);
    fixture.log.commit([mirror(1, { state, firstWritableEpoch: 6 }), ...partitions]);
    const { mirrorTopics } = await fixture.call('MirrorService/ListMirrorTopics', { parent: name });
    expect((mirrorTopics as { lag?: string }[])[0]?.lag).toBe(lag);
  });

  it('are failed over with the offsets that are known, although a broker is down', async () => {
    const fixture = await cluster(leader);
    const requests = accepted(fixture, changeMirrorStateRpc);
    expect(await fixture.call('MirrorService/FailoverMirror', { name, topics: ['topics/orders'] })).toEqual({
      topicCount: 1,
    });
    const partitions = [
      { mirrorEndOffset: 90, sourceEndOffset: 100, mirrorStableOffset: -1 },
      { mirrorEndOffset: -1, sourceEndOffset: -1, mirrorStableOffset: -1 },
    ];
    expect(requests).toMatchObject([
      { topicIds: [testUuid(2)], change: { cutovers: [{ topicId: testUuid(2), partitions }] } },
    ]);
  });

  it('are not failed over if the request also names a local topic', async () => {
    const request = { name, topics: ['topics/orders', 'topics/local'] };
    const { failure } = await (await cluster()).call('MirrorService/FailoverMirror', request);
    expect(failure?.message).toBe("link 'prod' has no mirror topic 'local'");
  });

  it('accept missed tombstones only if the request says so, also if it names the topic', async () => {
    const fixture = await cluster(leader);
    const requests = accepted(fixture, changeMirrorStateRpc);
    const stop = { reason: 'tombstones-expired', offset: 95, endOffset: 95, message: 'expired' };
    fixture.log.commit([
      {
        type: 'MirrorPartitionRecord',
        topicId: testUuid(1),
        partitionId: 0,
        ...INITIAL_MIRROR_PARTITION,
        stop,
      } as MetadataRecord,
    ]);
    const request = { name, topics: ['topics/clicks'] };
    expect(await fixture.call('MirrorService/ResumeMirror', request)).toEqual({});
    const accepting = { ...request, acceptMissedTombstones: true };
    expect(await fixture.call('MirrorService/ResumeMirror', accepting)).toEqual({ topicCount: 1 });
    expect(requests).toMatchObject([
      { change: { acceptsMissedTombstones: false } },
      { change: { acceptsMissedTombstones: true } },
    ]);
  });

  it('wait for a leader that has not confirmed their cutover', async () => {
    const fixture = await cluster(leads());
    const cutover = { mirrorEndOffset: 90, sourceEndOffset: 100, mirrorStableOffset: -1 };
    fixture.log.commit([
      mirror(1, { state: 'failed-over', firstWritableEpoch: 6 }),
      {
        type: 'MirrorPartitionRecord',
        topicId: testUuid(1),
        partitionId: 1,
        ...INITIAL_MIRROR_PARTITION,
        cutover,
      } as MetadataRecord,
    ]);
    expect(
      await fixture.call('MirrorService/ListMirrorTopics', { parent: name, filter: 'state = STATE_FAILED_OVER' }),
    ).toMatchObject({
      mirrorTopics: [{ waitingFor: 'The leader of partition 1 has not confirmed the cutover yet.' }],
    });
  });

  it('are listed only if the caller may describe them', async () => {
    const fixture = new GatewayFixture({ 'authorizer.class.name': 'any' });
    const acl = {
      type: 'AccessControlEntryRecord',
      patternType: 'LITERAL',
      principal: 'User:*',
      host: '*',
      operation: 'DESCRIBE',
      permissionType: 'ALLOW',
    } as const;
    fixture.log.commit([
      ...[link, ...topic('clicks', 1, [1]), mirror(1), ...topic('orders', 2, [1]), mirror(2)],
      { ...acl, resourceType: 'CLUSTER', resourceName: 'kafka-cluster' },
      { ...acl, resourceType: 'TOPIC', resourceName: 'orders' },
      broker(1),
    ]);
    const warnings = [
      ['orders', ''],
      ['clicks', ''],
      ['', 'billing'],
    ].map(([topic = '', groupId = '']) => ({ kind: 'any', message: topic + groupId, topic, groupId, offsetCount: 0 }));
    const counts = { lastSuccessMs: 0, omittedWarningCount: 0, groupCount: 0 };
    const links = [{ linkId, ...counts, warnings, errors: [], promotions: [], sourceEnds: [] }];
    fixture.server(
      'broker1',
      9094,
      leads(),
      served(mirrorCoordinatorRpcs.describeMirrorLinks, () => success({ links })),
    );
    await fixture.pollReadiness(2);
    const listed = await fixture.call('MirrorService/ListMirrorPartitions', { parent: name });
    expect(listed).toMatchObject({ mirrorPartitions: [{ topic: 'topics/orders' }], totalSize: 1 });
    expect(await fixture.call('MirrorService/GetMirrorLink', { name })).toMatchObject({
      mirrorLink: { problems: ['orders', '2 more problems are not shown.'] },
    });
    expect((await fixture.call('MirrorService/FailoverMirror', { name })).failure?.code).toBe(
      'CLUSTER_AUTHORIZATION_FAILED',
    );
  });
});

it('verifies in steps through a leader change, and reports what it could not compare', async () => {
  let calls = 0;
  const fixture = await cluster(
    served(mirrorVerificationRpcs.verifyMirrorPartition, ({ fromOffset, unresolved }) => {
      if (++calls === 2) return failure('NOT_LEADER_OR_FOLLOWER', 'not the leader');
      return success({
        startOffset: fromOffset,
        nextOffset: fromOffset + 50,
        endOffset: 100,
        sourceStartOffset: 0,
        sourceEndOffset: 110,
        equalBatchCount: 4,
        equalBytes: 400,
        compactedBatchCount: 0,
        differences: unresolved.map(({ offset }) => ({ kind: 'missing', startOffset: offset, endOffset: offset + 1 })),
        unresolved: fromOffset === 0 ? [{ offset: 7, keyChecksum: 1, producerId: -1 }] : [],
      });
    }),
    served(mirrorCoordinatorRpcs.compareMirrorOffsets, ({ afterGroupId }) =>
      afterGroupId === ''
        ? success({
            groupCount: 1,
            offsetCount: 2,
            pendingCount: 0,
            differences: [],
            differenceCount: 0,
            skippedGroups: [],
            nextAfter: 'a',
          })
        : failure('GROUP_AUTHORIZATION_FAILED', 'denied at the source'),
    ),
  );
  const stream = fixture.stream('MirrorService/VerifyMirror', { name, topics: ['topics/orders'] });
  await fixture.time.advance(60_000);
  expect(stream.outcome).toEqual(success(null));
  expect(stream.messages).toMatchObject([
    {
      mirrorPartition: {
        endOffset: '100',
        sourceEndOffset: '110',
        equalBatchCount: '8',
        differences: [{ startOffset: '7' }],
      },
    },
    { mirrorPartition: { partitionIndex: 1, error: 'BROKER_NOT_AVAILABLE' } },
    { groupOffsets: { groupCount: 1, error: 'GROUP_AUTHORIZATION_FAILED' } },
  ]);
});

it.each([
  ['lag while the partition fetches', {}, undefined, { sourceEndOffset: '110' }],
  [
    'an error if it has stopped',
    {},
    { reason: 'invalid-batch', offset: 100, endOffset: 100, message: 'magic 1' },
    { error: 'OPERATION_NOT_ATTEMPTED' },
  ],
  ['a difference after a cutover', { state: 'promoted', firstWritableEpoch: 6 }, undefined, { differenceCount: 1 }],
] as const)("takes the source's later records for %s", async (_, state, stop, expected) => {
  const offsets = { startOffset: 0, nextOffset: 100, endOffset: 100, sourceStartOffset: 0, sourceEndOffset: 110 };
  const step = {
    ...offsets,
    equalBatchCount: 1,
    equalBytes: 1,
    compactedBatchCount: 0,
    differences: [],
    unresolved: [],
  };
  const fixture = await cluster(served(mirrorVerificationRpcs.verifyMirrorPartition, () => success(step)));
  const stored = {
    type: 'MirrorPartitionRecord',
    topicId: testUuid(1),
    partitionId: 0,
    ...INITIAL_MIRROR_PARTITION,
    stop,
  };
  fixture.log.commit([mirror(1, state), stored as unknown as MetadataRecord]);
  const stream = fixture.stream('MirrorService/VerifyMirror', { name, topics: ['topics/clicks'] });
  await fixture.time.advance(1_000);
  const { error, differenceCount, sourceEndOffset } = stream.messages[0]!['mirrorPartition'] as Record<string, unknown>;
  expect({ error, differenceCount, sourceEndOffset }).toEqual({ sourceEndOffset: '110', ...expected });
});
