import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import kafkajs from 'kafkajs';
import type { Admin } from 'kafkajs';
import { startApacheKafka } from '../harness/apache-kafka.ts';
import type { Note, CaseContext } from '../harness/case-context.ts';
import { startMirrorMaker } from '../harness/clients/mirror-maker.ts';
import { killInTurn, WRITE_MS } from '../harness/kill-in-turn.ts';
import { pageLines } from '../harness/page-commands.ts';
import { expect, run as runCommand, withDetails, type RunOptions } from '../harness/process.ts';
import { parseProperties, readProperties } from '../harness/properties.ts';
import { javaSecurityFile, kafkajsSecurity } from '../harness/secured/client-security.ts';

type MirrorMaker = ReturnType<typeof startMirrorMaker>;

/** One direction of the replication. `copy` is the name of the topic in `target`. */
interface Flow {
  source: ReturnType<typeof clientsOf>;
  target: ReturnType<typeof clientsOf>;
  copy: string;
  group: string;
}

export const title =
  'MirrorMaker 2 copies records and group offsets from and to Apache Kafka while each broker and a controller are killed';
export const needs = ['kcat', 'kafkaTools', 'mirrorMaker'];
export const clusterKinds = ['quorum', 'secured'];
export const tier = 'full';
export const timeoutMs = 600_000;
export const covers = ['docs/get-started/applications.md'];

const PAGE = 'get-started/applications.md';
const TOPIC = 'orders';
const PARTITIONS = 3;
/** Records that are deleted from the start of each partition. */
const DELETED_RECORDS = 100;
const CHUNKS_PER_WRITE = 20;
const RECORDS_PER_CHUNK = 50;
const WITHIN_MS = 120_000;

/** The clients of one cluster. `name` is its alias in MirrorMaker. The environment has only Milena's credentials. */
function clientsOf(name: string, bootstrap: string) {
  const env = name === 'milena' ? {} : { KCAT_CONFIG: undefined };
  const security = name === 'milena' ? kafkajsSecurity() : {};
  const kafka = new kafkajs.Kafka({ ...security, brokers: bootstrap.split(','), logLevel: kafkajs.logLevel.NOTHING });
  const kcat: (args: string[], input?: RunOptions['input']) => Promise<string[]> = async (args, input) =>
    (await runCommand('kcat', ['-b', bootstrap, '-q', ...args], { env, input, timeoutMs: WITHIN_MS })).stdout
      .split('\n')
      .filter((line) => line !== '');
  let written = 0;
  return {
    name,
    count: () => written,
    async administer<Result>(action: (admin: Admin) => Promise<Result>) {
      const admin = kafka.admin();
      await admin.connect();
      return action(admin).finally(() => admin.disconnect());
    },
    /** Writes numbered records for `WRITE_MS`, and returns their values. */
    async write() {
      const chunks = Array.from({ length: CHUNKS_PER_WRITE }, () =>
        Array.from({ length: RECORDS_PER_CHUNK }, () => `${name}-${(written += 1)}`),
      );
      await kcat(['-P', '-t', TOPIC, '-K', ':', '-X', 'enable.idempotence=true'], async (stdin) => {
        for (const values of chunks) {
          stdin.write(values.map((value) => `${value}:${value}\n`).join(''));
          await delay(WRITE_MS / CHUNKS_PER_WRITE);
        }
        stdin.end();
      });
      return chunks.flat();
    },
    /** Returns `partition value` of every record, by partition and then in the order of their first occurrence. */
    read: async (topic: string) =>
      [...new Set(await kcat(['-C', '-t', topic, '-e', '-f', '%p %s\n']))].sort(
        (left, right) => Number.parseInt(left) - Number.parseInt(right),
      ),
    /** Reads to the end as a member of a group, commits, and returns the values. */
    consume: (group: string, topic: string) => kcat(['-G', group, '-X', 'auto.offset.reset=earliest', '-e', topic]),
  };
}

/** Creates the topic with a log start offset above 0, so that the copy has other offsets, and a group that reads it. */
async function prepare({ source, group }: Flow) {
  await source.write();
  const partitions = Array.from({ length: PARTITIONS }, (_, partition) => ({
    partition,
    offset: `${DELETED_RECORDS}`,
  }));
  await source.administer(async (admin) => {
    // KafkaJS deletes records only from a topic whose leaders it has already loaded.
    await admin.fetchTopicOffsets(TOPIC);
    await admin.deleteTopicRecords({ topic: TOPIC, partitions });
  });
  await source.consume(group, TOPIC);
}

/** Waits until each partition of the copy has the records of its source, in the same order. Duplicates are allowed. */
async function isCopied(mirrorMaker: MirrorMaker, { source, target, copy }: Flow) {
  const expected = source.count() - DELETED_RECORDS * PARTITIONS;
  const records = await mirrorMaker.until(
    `the ${expected} acknowledged records in ${source.name}`,
    WITHIN_MS,
    async () => {
      const found = await source.read(TOPIC).catch(() => []);
      return found.length === expected && found;
    },
  );
  await mirrorMaker.until(`${expected} records in ${copy}`, WITHIN_MS, async () => {
    await delay(250);
    return `${await target.read(copy).catch(() => [])}` === `${records}`;
  });
}

/** Moves a group that has read everything to the target, where it must read exactly the records that follow. */
async function moveGroup(mirrorMaker: MirrorMaker, flow: Flow) {
  const { source, target, copy, group } = flow;
  await source.consume(group, TOPIC);
  const isAtEnd = async (admin: Admin) => {
    const ends = await admin.fetchTopicOffsets(copy);
    const { partitions } = (await admin.fetchOffsets({ groupId: group, topics: [copy] }))[0]!;
    return ends.every(({ partition, high }) =>
      partitions.some((each) => each.partition === partition && each.offset === high),
    );
  };
  await mirrorMaker.until(`the translated offsets of ${group}`, WITHIN_MS, async () => {
    await delay(250);
    return target.administer(isAtEnd).catch(() => false);
  });
  const unread = await source.write();
  await isCopied(mirrorMaker, flow);
  const read = [...new Set(await target.consume(group, copy))];
  expect(`${read.sort()}` === `${unread.sort()}`, `${group} read ${read.length} records instead of ${unread.length}`);
}

/** The configuration that the page shows, with the client properties of a secured cluster under Milena's alias. */
function propertiesOf(addresses: Record<string, string>) {
  const securityFile = javaSecurityFile();
  const security = Object.entries(securityFile === undefined ? {} : readProperties(securityFile));
  return {
    ...parseProperties(pageLines(PAGE, 'properties', addresses)[0]!),
    ...Object.fromEntries(security.map(([key, value]) => [`milena.${key}`, value])),
  };
}

export async function run(note: Note, { startCluster }: CaseContext) {
  const cluster = await startCluster({
    set: ['broker.session.timeout.ms=3000', 'default.replication.factor=3', `num.partitions=${PARTITIONS}`],
  });
  const apache = await startApacheKafka({ set: { 'num.partitions': `${PARTITIONS}` } });
  const kafka = clientsOf('kafka', apache.address);
  const milena = clientsOf('milena', cluster.bootstrap);
  const flows = [
    { source: kafka, target: milena, copy: `kafka.${TOPIC}`, group: 'billing' },
    { source: milena, target: kafka, copy: `milena.${TOPIC}`, group: 'shipping' },
  ];
  const inBothDirections = (action: (flow: Flow) => Promise<unknown>) => Promise.all(flows.map(action));
  await inBothDirections(prepare);
  const mirrorMaker = startMirrorMaker({
    file: join(cluster.data, 'mm2.properties'),
    properties: propertiesOf({ 'kafka-1:9092': apache.address, 'milena-1:9092': cluster.bootstrap }),
    javaOptions: ['-Xmx512m', '-XX:TieredStopAtLevel=1'],
  });
  try {
    const write = () => inBothDirections(({ source }) => source.write());
    const isCaughtUp = () => inBothDirections((flow) => isCopied(mirrorMaker, flow));
    await isCaughtUp();
    await killInTurn(cluster, { topic: TOPIC, write, isCaughtUp });
    await inBothDirections((flow) => moveGroup(mirrorMaker, flow));
    note(`${kafka.count()} records in each direction; both groups continued at their first unread record`);
  } catch (error) {
    throw withDetails(error, mirrorMaker.output());
  } finally {
    await mirrorMaker.kill();
    await apache.stop();
    await cluster.stop();
  }
}
