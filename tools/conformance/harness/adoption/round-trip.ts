// Acceptance of `milena adopt`: Apache Kafka writes, Milena adopts and writes more, and Kafka takes everything back.
import { deepStrictEqual } from 'node:assert';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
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
    await expectQuota(kafka, 1048576);
    const running = await manual(kafka, /--undo.*--execute/, { anyExit: true });
    expect(running.code === 1 && /in use/.test(running.stdout + running.stderr), 'the undo accepted a running cluster');
    const written = await useMilena(kafka, adopted);
    await undo(kafka);
    await kafka.start();
    deepStrictEqual(await readEverything(kafka), written);
    await expectQuota(kafka, 2097152);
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
  deepStrictEqual(written.validPasswords, ['alice:alice-secret', 'carol:new-secret', 'erin:new-secret']);
  for (const { id } of kafka.nodes) adopted.signal('broker', id, 'SIGTERM');
  for (const { id } of kafka.nodes) await adopted.exited('broker', id, 120_000);
  return written;
}

async function undo(kafka: KafkaCluster) {
  const { stdout } = await manual(kafka, /--undo(?!.*--execute)/);
  expect(!/does not go back|was raised/.test(stdout), `the dry run lists a change that is lost:\n${stdout}`);
  const file = join(kafka.directory, 'adoption', 'node-1.properties');
  const unchanged = readFileSync(file, 'utf8');
  writeFileSync(file, `${unchanged}log.retention.hours=-1\n`);
  const blocked = await manual(kafka, /--undo.*--execute/, { anyExit: true });
  expect(blocked.code === 1 && blocked.stdout.includes('log.retention.hours differs'), 'the undo reverted a retention');
  writeFileSync(file, unchanged);
  await manual(kafka, /--undo.*--execute/);
  await manual(kafka, /--undo.*--execute/);
  const again = await manual(kafka, /^(?!.*--(undo|config)).*--execute/, { anyExit: true });
  expect(again.code === 1, 'a plan from before the undo was executed again');
}

async function expectQuota({ bootstrap }: KafkaCluster, rate: number) {
  const users = await kafkaTool('kafka-configs', bootstrap, '--describe', '--user', 'alice');
  expect(users.includes(`producer_byte_rate=${rate}`), `the quota is missing: ${users}`);
}
