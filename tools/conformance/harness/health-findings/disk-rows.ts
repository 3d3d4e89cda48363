// The findings about full, failed, stalled and corrupt disks.
import { cpSync, mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { batchesIn, flip, HEADER_BYTES } from '../bit-rot/segment-bytes.ts';
import { FailingDisk } from '../clients/failing-disk.ts';
import { until } from '../process.ts';
import { mountSmallDisk } from '../small-disk.ts';
import { clusterOf, idsIn, WITHIN_MS, type OperatedCluster } from './operated-cluster.ts';
import type { RowGroup } from './run-rows.ts';

const SETTINGS = ['replica.lag.time.max.ms=5000', 'log.retention.check.interval.ms=1000'];
const SMALL_DISK_MIB = 48;
const MIB = 1024 * 1024;

const failingDisk = new FailingDisk();
let smallDisk: Awaited<ReturnType<typeof mountSmallDisk>>;

const logDirOf = ({ cluster }: OperatedCluster, id: number) => join(cluster.data, `broker-${id}`);
const secondDirOf = (cluster: OperatedCluster, id: number) => `${logDirOf(cluster, id)}-b`;

/** Creates a topic with a closed segment, and flips a bit in that segment on the last of `replicas`. */
async function corrupt(cluster: OperatedCluster, topic: string, replicas: number[]) {
  await cluster.createTopic(topic, [replicas], { 'segment.bytes': `${MIB}`, 'min.insync.replicas': '1' });
  await cluster.produce(topic, 300);
  const directory = join(logDirOf(cluster, replicas.at(-1)!), `${topic}-0`);
  await until('all records to be replicated', WITHIN_MS, () => {
    try {
      return batchesIn(directory).at(-1)?.nextOffset === 300;
    } catch {
      // The follower is still writing the file.
      return false;
    }
  });
  flip(batchesIn(directory)[0]!, HEADER_BYTES + 100, 1);
  return directory;
}

export const diskRows: RowGroup = {
  async start(startCluster, atEnd) {
    smallDisk = await mountSmallDisk(SMALL_DISK_MIB);
    atEnd(() => smallDisk.remove());
    atEnd(() => failingDisk.remove());
    return clusterOf({ brokers: 2, set: SETTINGS, env: failingDisk.environment })(startCluster, atEnd);
  },
  rows: [
    {
      code: 'REPLICA_UNREPAIRABLE',
      async produce(cluster) {
        await corrupt(cluster, 'last-copy', [1]);
        await cluster.milena(['topic', 'verify', 'last-copy'], 4);
      },
      async remedy(cluster, finding) {
        const values = { TOPIC: 'last-copy', N: 0 };
        await cluster.follow(finding, /^topic verify/, { values, code: 4 });
        await cluster.follow(finding, /^topic discard-corrupt/, { values });
        const edit = (args: string[]) => args.filter((arg) => arg !== '--dry-run');
        await cluster.follow(finding, /^topic discard-corrupt/, { values, edit });
      },
    },
    {
      code: 'REPLICA_CORRUPT',
      async produce(cluster) {
        // A repair takes milliseconds, unless the disk is slow to sync the repaired segment.
        failingDisk.fail('hang', `${await corrupt(cluster, 'repaired', [1, 2])}/`);
        await cluster.milena(['topic', 'verify', 'repaired'], 4);
      },
      remedy: async () => failingDisk.heal(),
    },
    {
      code: 'LOG_DIRECTORY_OFFLINE',
      async produce(cluster) {
        await cluster.restart(1, { 'log.dirs': `${logDirOf(cluster, 1)},${secondDirOf(cluster, 1)}` });
        const replicas = [2, 1];
        await cluster.createTopic('spread', [replicas, replicas], { 'flush.messages': '1' });
        for (const partition of [0, 1]) await cluster.produce('spread', 1, partition);
        failingDisk.fail('sync', `${secondDirOf(cluster, 1)}/`);
        for (const partition of [0, 1]) await cluster.produce('spread', 1, partition);
      },
      report: ['LOG_DIRECTORY_OFFLINE', 'PARTITIONS_UNDER_REPLICATED < LOG_DIRECTORY_OFFLINE'],
      async remedy(cluster, finding) {
        const [id] = idsIn(finding);
        failingDisk.heal();
        rmSync(secondDirOf(cluster, id!), { recursive: true });
        mkdirSync(secondDirOf(cluster, id!));
        await cluster.restart(id!);
      },
    },
    {
      code: 'LOG_DIRECTORY_STALLED',
      async produce(cluster) {
        await cluster.restart(1, { 'log.dirs': `${logDirOf(cluster, 1)},${secondDirOf(cluster, 1)}` });
        const replicas = [2, 1];
        await cluster.createTopic('stalling', [replicas, replicas]);
        for (const partition of [0, 1]) await cluster.produce('stalling', 1, partition);
        failingDisk.fail('halt', `${secondDirOf(cluster, 1)}/`);
        for (const partition of [0, 1]) await cluster.produce('stalling', 1, partition);
      },
      report: ['LOG_DIRECTORY_STALLED', 'PARTITIONS_UNDER_REPLICATED < LOG_DIRECTORY_STALLED'],
      remedy: async () => failingDisk.heal(),
    },
    {
      code: 'DISK_FULL',
      async produce(cluster) {
        await cluster.stop(2);
        cpSync(logDirOf(cluster, 2), smallDisk.directory, { recursive: true });
        cluster.configure(2, { 'log.dirs': smallDisk.directory });
        await cluster.start(2);
        await cluster.createTopic('filling', [[1, 2]], { 'segment.bytes': `${2 * MIB}` });
        await cluster.produce('filling', SMALL_DISK_MIB * 110);
      },
      report: ['DISK_FULL', 'PARTITIONS_UNDER_REPLICATED < DISK_FULL'],
      async remedy(cluster, finding) {
        await cluster.follow(finding, /^topic sizes/);
        await cluster.follow(finding, /^config set/, { values: { TOPIC: 'filling', MILLISECONDS: 1_000 } });
      },
    },
  ],
};
