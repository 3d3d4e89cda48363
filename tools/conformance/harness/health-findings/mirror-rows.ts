// The findings about mirror topics. The source is a second Milena cluster.
import { match } from 'node:assert';
import { MIRRORED_RECORDS, startMilenaSource } from '../mirror/milena-source.ts';
import { clusterOf, type OperatedCluster } from './operated-cluster.ts';
import type { Row, RowGroup } from './run-rows.ts';

const SETTINGS = [
  'mirror.sync.interval.ms=500',
  'admin.health.mirror.delay.ms=4000',
  'admin.health.mirror.loss.ms=8000',
];
const TOPIC = 'orders';
const values = { TOPIC };

let link: Awaited<ReturnType<typeof startMilenaSource>>;

async function mirror() {
  await link.createLink();
  await link.createMirroredTopic(TOPIC);
}

/** Removes the link, unless the remedy did, and the topic on both sides. */
async function restore(operated: OperatedCluster) {
  const { mirrorLinks = [] } = await operated.call('MirrorService/ListMirrorLinks');
  for (const { name } of mirrorLinks) {
    await operated.call('MirrorService/FailoverMirror', { name });
    await operated.call('MirrorService/DeleteMirrorLink', { name });
  }
  await operated.milena(['topic', 'delete', TOPIC]);
  await link.source.deleteTopics();
}

const rows: Row[] = [
  {
    code: 'MIRROR_LINK_FAILING',
    async produce() {
      await mirror();
      for (const id of [1, 2]) await link.source.stop(id);
    },
    async remedy(operated, finding) {
      match(finding.problem, /cannot reach its source/);
      await operated.follow(finding, /^mirror describe/);
      await link.source.start(1, 2);
    },
  },
  {
    code: 'MIRROR_STOPPED',
    async produce() {
      await mirror();
      await link.loseRecords(TOPIC, 3);
    },
    async remedy(operated, finding) {
      match(finding.problem, /the source has lost 3 offsets/);
      await operated.follow(finding, /^mirror resume/, { values });
      await operated.untilFindings('the report of the truncation', ([first]) => first?.code === 'MIRROR_RECORDS_LOST');
      await link.untilMirrored(TOPIC, MIRRORED_RECORDS);
    },
  },
  {
    code: 'MIRROR_TOPIC_FAILED',
    async produce() {
      await mirror();
      await link.source.deleteTopics();
    },
    remedy: (operated, finding) => operated.follow(finding, /^mirror failover/, { values }),
  },
  {
    code: 'MIRROR_SOURCE_WRITTEN',
    async produce(operated) {
      await mirror();
      await operated.milena(['mirror', 'promote', 'prod', '--idle', '1s', '--accept', 'DURABILITY_REDUCED']);
      await link.source.produce(TOPIC, 1);
    },
    remedy: (operated, finding) => operated.follow(finding, /^mirror delete/),
  },
  {
    code: 'MIRROR_RECORDS_LOST',
    async produce(operated) {
      await mirror();
      await operated.milena(['mirror', 'pause', 'prod']);
      await link.source.produce(TOPIC, 10);
      await link.source.call('RecordService/DeleteRecords', {
        parent: `topics/${TOPIC}`,
        partitionIndexes: [0],
        beforeOffset: 12,
      });
      await operated.milena(['mirror', 'resume', 'prod']);
    },
    async remedy(operated, finding) {
      match(await operated.follow(finding, /^mirror describe/), /\b7\b/);
    },
  },
  {
    code: 'MIRROR_LAGGING',
    async produce() {
      await link.source.createTopic(TOPIC, [[1]]);
      await link.source.produce(TOPIC, 1_000);
      await link.createLink('--rate-limit', '200kB/s');
    },
    remedy: (operated) => operated.milena(['mirror', 'update', 'prod', '--rate-limit', '0']),
  },
  {
    code: 'MIRROR_TOPICS_SKIPPED',
    async produce(operated) {
      await operated.milena(['topic', 'create', TOPIC]);
      await link.source.createTopic(TOPIC, [[1]]);
      await link.createLink('--accept', 'TOPIC_NAME_TAKEN');
    },
    remedy: (operated, finding) =>
      operated.follow(finding, /^mirror update/, { edit: (args) => [...args, '--exclude-topics', TOPIC] }),
  },
  {
    code: 'MIRROR_PAUSED',
    async produce(operated) {
      await mirror();
      await operated.milena(['mirror', 'pause', 'prod']);
    },
    remedy: (operated, finding) => operated.follow(finding, /^mirror resume/),
  },
];

export const mirrorRows: RowGroup = {
  async start(startCluster, atEnd) {
    const operated = await clusterOf({ set: SETTINGS })(startCluster, atEnd);
    link = await startMilenaSource(operated, { brokers: 2 });
    atEnd(link.stop);
    return operated;
  },
  rows: rows.map((row) => ({ ...row, restore })),
};
