import { resolveServerConfig } from '@milena/config-schema';
import { readTextFile, replaceFile } from '@milena/log-store';
import { encodeMetadataRecord, type MetadataRecord } from '@milena/metadata';
import { offset, ZERO_OFFSET, ZERO_UUID, type TimestampMs, type Uuid } from '@milena/model';
import { createMemoryDisk, createSeededRandom, createVirtualTime } from '@milena/platform/testing';
import { readMetaProperties, storedRecords, UnusableLogDirectory } from '@milena/raft-driver';
import { encodeBatch } from '@milena/record-batch';
import { reportText } from '../finding';
import type { AdoptionPlan, PlannedNode } from '../plan/adoption-plan';
import { adoptNode } from './adopt-node';
import { checkNode } from './check-node';
import { nodeState } from './kept-files';
import { withLocks } from './with-locks';

const topicId = 'dG9waWNzLXRvcGljcy10bw' as Uuid;
const directoryId = 'ZGlyZWN0b3J5LWRpcmVjdA';
const SEGMENT = '00000000000000000000.log';
const node: PlannedNode = { nodeId: 1, isBroker: true, isController: true, metadataDir: '/a', dataDirs: ['/a', '/b'] };
const records: readonly MetadataRecord[] = [
  { type: 'TopicRecord', name: 'orders', topicId },
  {
    type: 'PartitionRecord',
    topicId,
    partitionId: 0,
    replicas: [1],
    isr: [1],
    addingReplicas: [],
    removingReplicas: [],
    leader: -1,
    leaderEpoch: 4,
    partitionEpoch: 4,
    leaderRecoveryState: 'RECOVERED',
    directories: [ZERO_UUID],
  },
];
const plan: AdoptionPlan = {
  id: 'plan',
  readAtMs: 1000,
  clusterId: 'cluster',
  source: 'kraft',
  kafkaMajorVersion: 4,
  nodes: [node],
  voters: [],
  records: records.map((record) => Buffer.from(encodeMetadataRecord(record)).toString('base64')),
  findings: [],
};
const KAFKA_FILES = {
  '/a/meta.properties': `version=1\nnode.id=1\ncluster.id=cluster\ndirectory.id=${directoryId}\n`,
  '/b/meta.properties': 'version=0\nbroker.id=1\ncluster.id=cluster\n',
  '/a/.kafka_cleanshutdown': '{"version":0,"brokerEpoch":77}',
  '/b/.kafka_cleanshutdown': '',
  [`/a/__cluster_metadata-0/${SEGMENT}`]: "Kafka's log",
};

/** A valid batch with one byte replaced. */
function batch(position = 0, byte = 0): Buffer {
  const fields = { baseOffset: ZERO_OFFSET, partitionLeaderEpoch: 3, timestamp: 0 as TimestampMs };
  return encodeBatch({ ...fields, records: [{ value: Buffer.from('x') }] }).fill(byte, position, position + 1);
}

async function kafkaNode(changes: Readonly<Record<string, string | Buffer>> = {}) {
  const crash = { operationsLeft: Infinity };
  const disk = createMemoryDisk({
    onChange: () => {
      crash.operationsLeft -= 1;
      if (crash.operationsLeft < 0) throw new Error('crash');
    },
  });
  for (const [path, content] of Object.entries({ ...KAFKA_FILES, [`/b/orders-0/${SEGMENT}`]: batch(), ...changes })) {
    disk.makeDirectory(path.slice(0, path.lastIndexOf('/')));
    await replaceFile(disk, path, content);
  }
  for (const dir of ['/', '/a', '/b']) await disk.fsyncDirectory(dir);
  const platform = { disk, clock: createVirtualTime().clock, random: createSeededRandom(1) };
  return {
    disk,
    crash,
    adopt: () => adoptNode(platform, plan, node),
    check: () => reportText(checkNode(disk, plan, node)),
  };
}

type TestDisk = Awaited<ReturnType<typeof kafkaNode>>['disk'];

function expectKafkaFiles(disk: TestDisk, pathOf: (path: string) => string): void {
  for (const [path, content] of Object.entries(KAFKA_FILES)) expect(readTextFile(disk, pathOf(path))).toBe(content);
}

function expectAdopted(disk: TestDisk): void {
  expectKafkaFiles(disk, (path) => path.replace(/^\/[ab]/, '$&/.milena-adopt'));
  expect(readMetaProperties(disk, '/a')).toEqual({ clusterId: 'cluster', nodeId: 1, directoryId });
  expect(readMetaProperties(disk, '/b')).toMatchObject({ clusterId: 'cluster', nodeId: 1 });
  expect(readTextFile(disk, '/b/.kafka_cleanshutdown')).toBe('{"version":0,"brokerEpoch":1}');
  const snapshot = '00000000000000000002-0000000001.checkpoint';
  expect(disk.list('/a/__cluster_metadata-0')).toEqual([snapshot, 'log-id', 'quorum-state']);
  // The snapshot also has a header and a footer.
  expect([...storedRecords(disk, `/a/__cluster_metadata-0/${snapshot}`)]).toHaveLength(records.length + 2);
}

it.each(['lose-unsynced', 'keep'] as const)(
  'can be repeated after a crash (%s) at any disk operation',
  async (mode) => {
    const states = new Set<string>();
    for (let operations = 0, isDone = false; !isDone; operations += 1) {
      const { disk, crash, adopt, check } = await kafkaNode();
      crash.operationsLeft = operations;
      isDone = await adopt().then(
        () => true,
        () => false,
      );
      crash.operationsLeft = Infinity;
      disk.crash(mode);
      const state = nodeState(disk, node);
      states.add(state);
      if (state === 'kafka') expectKafkaFiles(disk, (path) => path);
      else if (state === 'adopted') expectAdopted(disk);
      else expect(() => readMetaProperties(disk, '/a')).toThrow(UnusableLogDirectory);
      expect(check()).toBe('');
      await adopt();
      disk.crash('lose-unsynced');
      expectAdopted(disk);
    }
    expect([...states]).toEqual(['kafka', 'adopting', 'adopted']);
  },
);

it('does not change a node on which Milena has run', async () => {
  const { disk, adopt } = await kafkaNode();
  await adopt();
  await replaceFile(disk, `/a/__cluster_metadata-0/${SEGMENT}`, "Milena's log");
  await adopt();
  expect(readTextFile(disk, `/a/__cluster_metadata-0/${SEGMENT}`)).toBe("Milena's log");
  expect(reportText(checkNode(disk, { ...plan, id: 'other' }, node))).toMatch(/BLOCKER.*another plan/);
});

it.each([
  ['another cluster', { '/b/meta.properties': 'version=0\nbroker.id=1\ncluster.id=x' }, /BLOCKER.*cluster x/],
  ['a later leader epoch', { '/b/orders-0/leader-epoch-checkpoint': '0\n1\n4 0\n' }, /BLOCKER.*leader epoch 4/],
  ['message format v1', { [`/b/orders-0/${SEGMENT}`]: batch(16, 1) }, /BLOCKER.*format v0 or v1/],
  ['compressed offsets', { [`/b/__consumer_offsets-0/${SEGMENT}`]: batch(22, 1) }, /BLOCKER.*compressed batch/],
  ['another topic id', { '/b/orders-0/partition.metadata': `topic_id: ${directoryId}` }, /BLOCKER.*ISR of orders-0/],
  ['a future log', { [`/a/orders-0.${'0'.repeat(32)}-future/${SEGMENT}`]: '' }, /^NOTE.*-future.*\n$/],
])('reports %s', async (_, changes, expected) => {
  expect((await kafkaNode(changes)).check()).toMatch(expected);
});

it('rejects a node that ran after the plan, crashed, or is running', async () => {
  const { disk, check } = await kafkaNode();
  disk.setModifiedMs('/b/.kafka_cleanshutdown', 2000);
  expect(check()).toMatch(/BLOCKER.*newer than the plan/);
  disk.removeFile('/b/.kafka_cleanshutdown');
  expect(check()).toMatch(/BLOCKER.*\/b was not shut down cleanly/);
  disk.lock('/b/.lock');
  let report = '';
  await withLocks(disk, [node], false, (inUse) => Promise.resolve(void (report = reportText(inUse))));
  expect(report).toMatch(/BLOCKER.*node 1 is running/);
});

it("rejects a plan that was made from an old copy of a controller's log", async () => {
  const { disk } = await kafkaNode({ [`/a/__cluster_metadata-0/${SEGMENT}`]: batch() });
  const check = (end: number) =>
    reportText(checkNode(disk, { ...plan, kafkaLogEnd: { offset: offset(end), epoch: 3 } }, node));
  expect(check(0)).toMatch(/BLOCKER.*records that the plan lacks/);
  expect(check(1)).toBe('');
});

it.each([
  [{}, 1, /^BLOCKER.*would delete it with retention.ms=604800000/],
  [{}, 30, /^$/],
  [{ 'log.retention.hours': '-1' }, 1, /^$/],
  [{ 'log.retention.hours': '720' }, 1, /^$/],
  [{ 'log.cleanup.policy': 'compact' }, 1, /^$/],
])('checks the retention %j of 30 days old records that were written on day %d', async (settings, day, expected) => {
  const { disk } = await kafkaNode();
  const dayMs = 86_400_000;
  disk.setModifiedMs(`/b/orders-0/${SEGMENT}`, day * dayMs);
  disk.setModifiedMs('/b/.kafka_cleanshutdown', 30 * dayMs);
  const entries = Object.entries({
    'node.id': '1',
    'process.roles': 'broker,controller',
    'controller.listener.names': 'CONTROLLER',
    'controller.quorum.voters': '1@localhost:9093',
    ...settings,
  });
  const resolved = resolveServerConfig(
    entries.map(([key, text]) => ({ key, text, origin: { source: 'file', place: key } })),
  );
  if (!resolved.ok) throw new Error(JSON.stringify(resolved.problems));
  expect(reportText(checkNode(disk, { ...plan, readAtMs: 31 * dayMs }, node, resolved.config))).toMatch(expected);
});

it('leaves the directories of another node with the same paths alone', async () => {
  expect(nodeState((await kafkaNode()).disk, { ...node, nodeId: 2 })).toBe('elsewhere');
});
