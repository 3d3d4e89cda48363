import { groupPartition, offset, timestampMs } from '@milena/model';
import { noMeter } from '@milena/platform';
import { createMemoryDisk, createSeededRandom } from '@milena/platform/testing';
import { encodeBatch } from '@milena/record-batch';
import { callTo, topicBody } from '@milena/zookeeper';
import { loadCluster, openZnodes } from '@milena/zookeeper-controller';
import { ShimConnector } from '@milena/zookeeper-driver/testing';
import { ShimFixture } from '@milena/zookeeper-server/testing';
import { NodeSession } from './node-session';
import { prepareCluster } from './prepare-cluster';
import { readCluster } from './read-cluster';
import { recordLegacyKeyHash } from './record-legacy-key-hash';

/** The two hashes put this group into different partitions. */
const GROUP = 'accounts-a';
const random = createSeededRandom(7);

/** Log directories with a commit of the group for each entry of `hashes`, the oldest first. */
function diskWith(...hashes: readonly ('legacy' | 'kafka')[]) {
  const disk = createMemoryDisk();
  const key = Buffer.concat([Buffer.of(0, 1, 0, GROUP.length), Buffer.from(GROUP)]);
  for (const [timeMs, hash] of hashes.entries()) {
    const partition = groupPartition(GROUP, { partitionCount: 3, hasLegacyKeyHash: hash === 'legacy' });
    const dir = `/data/__consumer_offsets-${partition}`;
    disk.makeDirectory(dir);
    const batch = encodeBatch({
      baseOffset: offset(0),
      partitionLeaderEpoch: 0,
      timestamp: timestampMs(timeMs),
      records: [{ key, value: Buffer.of(1) }],
    });
    disk.open(`${dir}/${'0'.repeat(20)}.log`, { create: true }).pwrite(batch, 0);
  }
  return disk;
}

/** Starts a broker on each disk in turn, and returns whether a controller then loads the topic with the legacy hash. */
async function isLegacyAfter(...disks: readonly ReturnType<typeof diskWith>[]): Promise<boolean> {
  const shim = await ShimFixture.started();
  const done = <T>(promise: Promise<T>) => shim.time.resolve(promise, 10_000);
  const sessionIn = (chroot: string) =>
    new NodeSession({
      platform: { ...shim.time, random, meter: noMeter, logger: shim.logger },
      connector: new ShimConnector([shim]),
      address: { servers: [{ host: 'zookeeper', port: 0 }], chroot },
      timeoutMs: 6_000,
      credentials: [],
    });
  const session = sessionIn('');
  await done(prepareCluster(session, '/kafka', random));
  const assignment = [0, 1, 2].map(() => ({ replicas: [1], addingReplicas: [], removingReplicas: [] }));
  const topic = topicBody({ topicId: 'E8Jo1qNPQYiAAP1O2fsaCw', assignment });
  await done(session.request(callTo.create('/kafka/brokers/topics/__consumer_offsets', topic)));
  for (const disk of disks) {
    const logs = { platform: { ...shim.time, disk }, dirs: ['/data'] };
    await done(recordLegacyKeyHash(session, { chroot: '/kafka', acl: openZnodes, logs }));
  }
  const { records } = loadCluster((await done(readCluster(sessionIn('/kafka'))))!, () => '');
  return records.some((record) => record.type === 'TopicRecord' && record.hasLegacyKeyHash === true);
}

describe('the key hash of a cluster that an early build has run', () => {
  it.each([
    ['if only that build has written', ['legacy'], true],
    ['if the broker has no replica of an internal topic', [], true],
    ['if the build has adopted the cluster from Kafka', ['kafka', 'legacy'], true],
    ['unless a later build has written since', ['legacy', 'kafka'], false],
  ] as const)('is the legacy one %s', async (_, hashes, isLegacy) => {
    expect(await isLegacyAfter(diskWith(...hashes))).toBe(isLegacy);
  });

  it("is Kafka's if a later build has opened the logs, whatever this broker's replicas contain", async () => {
    const disk = diskWith('legacy');
    disk.open('/data/__consumer_offsets-0/segment-0.must-not-be.deleted', { create: true });
    expect(await isLegacyAfter(disk)).toBe(false);
  });

  it('is decided once', async () => {
    expect(await isLegacyAfter(diskWith('legacy', 'kafka'), diskWith('legacy'))).toBe(false);
    expect(await isLegacyAfter(diskWith('legacy'), diskWith('kafka'))).toBe(true);
  });
});
