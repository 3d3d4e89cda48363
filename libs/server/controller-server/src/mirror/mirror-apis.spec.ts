import {
  changeMirrorStateRpc,
  completeMirrorPromotionRpc,
  createMirrorLinkRpc,
  syncMirrorTopicsRpc,
} from '@milena/cluster-protocol';
import type { MirrorChange } from '@milena/controller';
import type { MirrorLinkSettings } from '@milena/metadata';
import { offset } from '@milena/model';
import type { CallOrigin } from '@milena/platform';
import { id, TestCluster } from '../testing/test-cluster';

const COMMON = { principal: 'User:alice', timeoutMs: 1000, validateOnly: false };
const SETTINGS: MirrorLinkSettings = {
  connection: {
    bootstrapServers: [{ host: 'source', port: 9092 }],
    tls: undefined,
    sasl: { mechanism: 'PLAIN', username: 'link', password: 'milena-encrypted:hunter2' },
  },
  topics: { include: ['.*'], exclude: [] },
  groups: { include: [], exclude: [] },
  mirrorsAcls: false,
  mirrorsQuotas: false,
  mirrorsSchemas: false,
  rateLimitBytesPerSecond: 0,
  startTimestampMs: 0,
  followsTruncation: false,
  compactsMirrors: false,
  replicationFactor: 0,
};
/** Each topic becomes writable with 601 records, so that two topics fill a batch. */
const PARTITIONS = 300;
const NAMES = ['a', 'b', 'c', 'd', 'e'];
const FAILOVER: MirrorChange = { action: 'failover', cutovers: [] };

async function setUp() {
  const cluster = new TestCluster([101, 102], { 'metadata.max.idle.interval.ms': '0' });
  const { quorum, time } = cluster;
  quorum.elect(101);
  await time.advance(10);
  await cluster.startBroker(101, 1);
  const image = () => cluster.controller(102).committedImage();
  await cluster.call(101, createMirrorLinkRpc, { ...COMMON, name: 'prod', sourceClusterId: 's', settings: SETTINGS });
  const linkId = image().mirrorLinkByName('prod')!.id;
  const topic = { sourceTopicId: id(7), version: 0, partitionCount: PARTITIONS, replicationFactor: 1, configs: [] };
  const topics = NAMES.map((name) => ({ name, ...topic }));
  await cluster.call(101, syncMirrorTopicsRpc, { ...COMMON, linkId, linkVersion: 1, topics });
  return {
    cluster,
    linkId,
    image,
    count: (state: string) => image().mirrorTopics.count((each) => each.state === state),
    send: (change: MirrorChange, origin: CallOrigin = {}) =>
      cluster.send(101, changeMirrorStateRpc, { ...COMMON, linkId, topicIds: [], change }, origin),
  };
}

it('rejects a link whose secrets are not encrypted', async () => {
  const { cluster, image } = await setUp();
  const sasl = { mechanism: 'PLAIN', username: 'link', password: 'hunter2' } as const;
  const tls = { caCertificatesPem: '', certificatePem: 'chain', privateKeyPem: 'key', verifiesHostname: true };
  for (const clear of [{ sasl }, { tls }]) {
    const settings = { ...SETTINGS, connection: { ...SETTINGS.connection, ...clear } };
    const request = { ...COMMON, name: 'clear', sourceClusterId: 's', settings };
    expect(JSON.stringify(await cluster.call(101, createMirrorLinkRpc, request))).toContain('not encrypted');
  }
  expect(image().mirrorLinks.size).toBe(1);
});

describe('a change of a whole link', () => {
  it('is finished by the next controller, without a retry', async () => {
    const { cluster, send, count } = await setUp();
    const { quorum, time } = cluster;
    quorum.autoCommit = false;
    const sent = send(FAILOVER);
    await time.advance(20);
    quorum.commitAll();
    await time.advance(20);
    expect(count('failed-over')).toBe(2);
    quorum.elect(102, { keepTail: false });
    quorum.autoCommit = true;
    expect(await time.resolve(sent)).toHaveProperty('failed');
    quorum.commitAll();
    await time.advance(100);
    expect(count('failed-over')).toBe(5);
    expect(cluster.fatal).toEqual([]);
  });

  it('is finished after its request has timed out', async () => {
    const { cluster, send, count } = await setUp();
    cluster.quorum.autoCommit = false;
    expect(await cluster.time.resolve(send(FAILOVER))).toEqual({ failed: 'REQUEST_TIMED_OUT' });
    cluster.quorum.autoCommit = true;
    cluster.quorum.commitAll();
    await cluster.time.advance(100);
    expect(count('failed-over')).toBe(5);
  });

  it('is not undone by an earlier request that arrives late', async () => {
    const { cluster, send, count } = await setUp();
    const metadataOffset = cluster.quorum.committedEnd;
    await cluster.time.resolve(send({ action: 'pause' }, { metadataOffset }));
    const late = await cluster.time.resolve(
      send({ action: 'resume', truncates: true, acceptsMissedTombstones: false }, { metadataOffset }),
    );
    expect(late).toEqual({ failed: 'INVALID_UPDATE_VERSION' });
    expect(count('paused')).toBe(5);
  });

  it('completes a promotion in bounded batches, of which the last makes the link final', async () => {
    const { cluster, send, count, image, linkId } = await setUp();
    const promotion = { id: id(8), requestedAtMs: 1, idleMs: 2, traceparent: '', skipsTakenNames: false };
    await cluster.time.resolve(send({ action: 'promote', promotion }));
    const cutover = { mirrorEndOffset: offset(3), sourceEndOffset: offset(4), mirrorStableOffset: offset(2) };
    const partitions = Array.from({ length: PARTITIONS }, () => cutover);
    const cutovers = [...image().mirrorTopics.keys()].map((topicId) => ({ topicId, partitions }));
    const before = cluster.quorum.batches.length;
    await cluster.call(101, completeMirrorPromotionRpc, { ...COMMON, linkId, promotionId: id(8), cutovers });
    expect(cluster.quorum.batches.slice(before).map(({ records }) => records.length)).toEqual([1202, 1202, 602]);
    expect(count('promoted')).toBe(5);
    expect(image().mirrorLink(linkId)).toMatchObject({ state: 'promoted', promotion, settings: SETTINGS });
    expect(image().mirrorPartition(cutovers[4]!.topicId, 299)?.cutover).toEqual(cutover);
    expect(JSON.stringify(cluster.logger.lines)).not.toContain('hunter2');
  });
});
