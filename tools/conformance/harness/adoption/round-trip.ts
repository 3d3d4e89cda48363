// Acceptance of `milena adopt`: Apache Kafka writes, Milena adopts and writes more, and Kafka takes everything back.
import { deepStrictEqual } from 'node:assert';
import { kafkaTool } from '../clients/kafka-tools.ts';
import { partitionsOf } from '../clients/kcat.ts';
import { Cluster, milena, runMilena, type ClusterProcess } from '../cluster.ts';
import { pageCommands } from '../page-commands.ts';
import { expect, until, type RunOptions } from '../process.ts';
import { configureKafkaCluster, type KafkaCluster, type MetadataMode } from './kafka-cluster.ts';
import { changeMetadata, populate, readEverything, writeRecords, type ClusterContent } from './workload.ts';
import { temporaryDirectory } from '../temporary-directory.ts';

const PAGE = 'migrate/from-apache-kafka.md';

/** Runs the whole round trip. */
export async function adoptAndUndo(mode: MetadataMode, note: (text: string) => void) {
  const directory = temporaryDirectory('milena-adoption');
  const kafka = await configureKafkaCluster(directory, mode);
  const adopted = adoptedCluster(kafka);
  try {
    await kafka.start();
    await populate(kafka);
    const before = await readEverything(kafka);
    await kafka.stop();
    await adopt(kafka);
    for (const { id } of kafka.nodes) adopted.restart('broker', id);
    await adopted.seesBrokers(3, 120_000);
    deepStrictEqual(await readEverything(kafka), before);
    for (const verification of [/^broker list/, /^topic describe/, /^group list/]) await manual(kafka, verification);
    await expectQuota(kafka);
    const running = await manual(kafka, /--undo.*--execute/, { anyExit: true });
    expect(running.code === 1 && /in use/.test(running.stdout + running.stderr), 'the undo accepted a running cluster');
    const written = await useMilena(kafka, adopted);
    await undo(kafka);
    await kafka.start();
    // The ACL that was created in Milena does not go back, as the dry run said.
    deepStrictEqual(await readEverything(kafka), { ...written, acls: before.acls });
    await expectQuota(kafka);
    await writeRecords(kafka, 'kafka-again');
    const last = await readEverything(kafka);
    const plain = last.records.plain!.length;
    expect(plain === written.records.plain!.length + 300, `topic plain has ${plain} records after Kafka wrote again`);
    note(`${count(before)} records adopted, ${count(written)} returned to Kafka, all at the same offsets`);
  } catch (error) {
    throw new Error(`${error instanceof Error ? error.message : error}\n${adopted.recentLog()}`, { cause: error });
  } finally {
    await kafka.kill();
    await adopted.stop();
  }
}

const count = ({ records }: ClusterContent) => Object.values(records).flat().length;

function adoptedCluster({ directory, nodes, bootstrap }: KafkaCluster) {
  const processes = nodes.map(({ id }): ClusterProcess => {
    const argv = [process.execPath, milena, ...commandOf(/^server/, { 'node-1': `node-${id}` })];
    return { role: 'broker', id, listeners: {}, argv, cwd: directory };
  });
  return new Cluster({ ready: { bootstrap, processes }, data: directory, errors: [] });
}

/** Returns the arguments of the first command of the manual page that matches `pattern`. */
function commandOf(pattern: RegExp, values: Record<string, string>) {
  const args = pageCommands(PAGE, values).find((each) => pattern.test(each.join(' ')));
  expect(args !== undefined, `the manual has no command that matches ${pattern}`);
  return args;
}

/** Runs a command of the manual page in the cluster's directory. */
function manual({ directory, nodes, bootstrap }: KafkaCluster, pattern: RegExp, options: RunOptions = {}) {
  const voters = nodes.map(({ id, listeners }) => [`kafka-${id}:9093`, listeners.CONTROLLER!] as const);
  const args = commandOf(pattern, { ...Object.fromEntries(voters), 'kafka-1:9092': bootstrap, orders: 'plain' });
  return runMilena(args, { cwd: directory, timeoutMs: 120_000, ...options });
}

async function adopt(kafka: KafkaCluster) {
  await manual(kafka, kafka.mode === 'zookeeper' ? /--config.*--controllers/ : /^(?!.*--controller).*--config/);
  await manual(kafka, /--plan \S+$/);
  await manual(kafka, /^(?!.*--(undo|config)).*--execute/);
}

/** Writes before and after a leader change, changes metadata, and stops the cluster. Returns what the cluster holds. */
async function useMilena(kafka: KafkaCluster, adopted: Cluster) {
  await writeRecords(kafka, 'milena');
  const leaderOf = async () => (await partitionsOf(kafka.bootstrap, 'plain'))[0]!.leader;
  const former = await leaderOf();
  await adopted.terminate('broker', former, 60_000);
  await until('another leader', 60_000, async () => ![former, -1].includes(await leaderOf().catch(() => -1)));
  await writeRecords(kafka, 'after-leader-change');
  adopted.restart('broker', former);
  await changeMetadata(kafka);
  const written = await readEverything(kafka);
  for (const { id } of kafka.nodes) adopted.signal('broker', id, 'SIGTERM');
  for (const { id } of kafka.nodes) await adopted.exited('broker', id, 120_000);
  return written;
}

async function undo(kafka: KafkaCluster) {
  const { stdout } = await manual(kafka, /--undo(?!.*--execute)/);
  const lost = stdout.split('\n').filter((line) => /only in Milena|applies again|returns to|was raised/.test(line));
  expect(lost.length === 1 && lost[0]!.includes('User:bob'), `the dry run must list only the new ACL:\n${stdout}`);
  await manual(kafka, /--undo.*--execute/);
  await manual(kafka, /--undo.*--execute/);
  const again = await manual(kafka, /^(?!.*--(undo|config)).*--execute/, { anyExit: true });
  expect(again.code === 1, 'a plan from before the undo was executed again');
}

async function expectQuota({ bootstrap }: KafkaCluster) {
  const users = await kafkaTool('kafka-configs', bootstrap, '--describe', '--user', 'alice');
  expect(users.includes('producer_byte_rate=1048576'), `the quota is missing: ${users}`);
}
