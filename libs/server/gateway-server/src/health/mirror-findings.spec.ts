import type { Plain } from '@milena/cluster-protocol';
import {
  INITIAL_MIRROR_PARTITION,
  type MetadataRecord,
  type MirrorLink,
  type MirrorPartition,
  type MirrorTopic,
} from '@milena/metadata';
import { offset } from '@milena/model';
import type { MirrorLinkStatus } from '@milena/proto/broker/broker_mirror_coordinator';
import { GatewayFixture, testUuid } from '../testing/gateway-fixture';
import { codes, health } from '../testing/health-scenario';

const NOW_MS = new GatewayFixture().time.clock.wallMs();
const MINUTE_MS = 60_000;
const DAY_MS = 86_400_000;
const topicId = testUuid(1);
const linkId = testUuid(50);
const LINK: MirrorLink = {
  name: 'prod',
  id: linkId,
  version: 1,
  sourceClusterId: 'source',
  state: 'active',
  settings: {
    connection: { bootstrapServers: [{ host: 'source', port: 9092 }], tls: undefined, sasl: undefined },
    topics: { include: ['.*'], exclude: [] },
    groups: { include: ['.*'], exclude: [] },
    mirrorsAcls: false,
    mirrorsQuotas: false,
    mirrorsSchemas: false,
    followsTruncation: false,
    compactsMirrors: false,
    rateLimitBytesPerSecond: 0,
    startTimestampMs: 0,
    replicationFactor: 0,
  },
};
const TOPIC: MirrorTopic = {
  topicId,
  linkId,
  sourceTopicId: testUuid(51),
  version: 1,
  createdAtMs: 0,
  changedAtMs: 0,
  failure: '',
  state: 'mirroring',
  promotion: undefined,
  firstWritableEpoch: undefined,
};
const TRUNCATED = {
  stop: { reason: 'source-truncated', offset: offset(10), endOffset: offset(17), message: 'lost' },
} as const;

interface Mirror {
  readonly topic?: Partial<MirrorTopic>;
  readonly partition?: Partial<MirrorPartition>;
  readonly lagMs?: number;
  readonly link?: Partial<Plain<MirrorLinkStatus>>;
}

/** The health of a cluster in which `orders` is a mirror topic of the link `prod`. */
function mirrored({ topic, partition, lagMs = 0, link }: Mirror) {
  const records: MetadataRecord[] = [
    { type: 'MirrorLinkRecord', ...LINK },
    { type: 'MirrorTopicRecord', ...TOPIC, ...topic },
    { type: 'MirrorPartitionRecord', topicId, partitionId: 0, ...INITIAL_MIRROR_PARTITION, ...partition },
  ];
  const lists = { errors: [], warnings: [], promotions: [], sourceEnds: [] };
  const links = [{ linkId, lastSuccessMs: NOW_MS, omittedWarningCount: 0, groupCount: 0, ...lists, ...link }];
  const offsets = { logStartOffset: 0, highWatermark: 0, lastStableOffset: 0, logEndOffset: 0 };
  const source = { sourceStartOffset: 0, sourceEndOffset: 0, confirmedAgeMs: 0 };
  const partitions = [{ topicId, partition: 0, leaderEpoch: 5, ...offsets, ...source, lagMs, error: '' }];
  return health({ records, mirrors: { links, partitions } });
}

const failing = (step: string, cause: string, ageMs: number) => ({
  errors: [{ step, cause, sinceMs: NOW_MS - ageMs, message: 'attempt 17 failed' }],
});
const warning = (kind: string) => ({ warnings: [{ kind, topic: 'orders', groupId: '', message: '', offsetCount: 0 }] });
const lost = (ageMs: number) => ({ missedOffsetCount: 3, lastLossAtMs: NOW_MS - ageMs });
const lagMs = 2 * MINUTE_MS;

it.each<[string, Mirror, readonly string[]]>([
  ['a short lag and a recent error', { lagMs: 5_000, link: failing('source', 'unreachable', 5_000) }, []],
  ['a long lag', { lagMs }, ['MIRROR_LAGGING']],
  [
    'a lag that the lost source explains',
    { lagMs, link: failing('source', 'unreachable', lagMs) },
    ['MIRROR_LINK_FAILING'],
  ],
  [
    'a lag beside an error of groups',
    { lagMs, link: failing('groups', 'other', lagMs) },
    ['MIRROR_LINK_FAILING', 'MIRROR_LAGGING'],
  ],
  ['a lag that a pause explains', { lagMs, topic: { state: 'paused' } }, ['MIRROR_PAUSED']],
  ['a lag that a stop explains', { lagMs, partition: TRUNCATED }, ['MIRROR_STOPPED']],
  [
    'expired tombstones',
    { partition: { stop: { ...TRUNCATED.stop, reason: 'tombstones-expired' } } },
    ['MIRROR_STOPPED'],
  ],
  ['a failed topic', { lagMs, topic: { state: 'failed' }, partition: TRUNCATED }, ['MIRROR_TOPIC_FAILED']],
  ['a stop before a failover', { topic: { state: 'failed-over', firstWritableEpoch: 6 }, partition: TRUNCATED }, []],
  ['a recent loss', { partition: lost(DAY_MS / 2) }, ['MIRROR_RECORDS_LOST']],
  ['an old loss', { partition: lost(2 * DAY_MS) }, []],
  ['a conflict', { link: warning('topic-conflict') }, ['MIRROR_TOPICS_SKIPPED']],
  ['records beyond the cutover', { link: warning('source-written') }, ['MIRROR_SOURCE_WRITTEN']],
  ['an ignored config', { link: warning('config-skipped') }, []],
])('reports %s', async (_name, mirror, expected) => {
  expect(codes(await mirrored(mirror))).toEqual(expected);
});

it('gives the size of a truncation, and the command that follows it', async () => {
  expect((await mirrored({ partition: TRUNCATED })).findings).toMatchObject([
    {
      problem:
        'Link prod has stopped mirroring 1 partition of topic orders, because the source has lost 7 offsets that the mirror has.',
      action: expect.stringContaining('`milena mirror resume prod --topic TOPIC --truncate`') as string,
      resources: ['mirrorLinks/prod', 'topics/orders'],
    },
  ]);
});

it('names the cause of a failing link, and not the message, which changes with every retry', async () => {
  const report = await mirrored({ link: failing('source', 'other-cluster', lagMs) });
  expect(report.findings?.[0]?.problem).toContain('finds another cluster');
  expect(JSON.stringify(report)).not.toContain('attempt 17');
});
