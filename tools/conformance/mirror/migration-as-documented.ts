import { deepStrictEqual, match, rejects } from 'node:assert/strict';
import {
  startDocumentedCluster,
  withWorkDirectory,
  type DocumentedCluster,
} from '../harness/mirror/documented-cluster.ts';
import { PAGE, preparePage, writeToKafka, type MigrationSetup } from '../harness/mirror/migration-page.ts';
import { startSourceKafka, type SourceKafka } from '../harness/mirror/source-kafka.ts';
import { pageRunner } from '../harness/page-commands.ts';
import { expect, until } from '../harness/process.ts';

export const title =
  'the commands of docs/migrate/live-from-apache-kafka.md move a group from an Apache Kafka that is closed by default, without loss or repetition, and roll back';
export const needs = ['kafkaTools'];
export const tier = 'affected';
export const timeoutMs = 360_000;
export const covers = ['docs/migrate/live-from-apache-kafka.md', 'docs/operate/mirror-topics.md'];

/** The wildcard in every field of an ACL filter. */
const ANY = 1;

/** Gives Kafka three records, of which the group `billing` has read two, and takes the link's ACLs away. */
async function prepareKafka(source: SourceKafka) {
  const any = { resourceType: ANY, resourcePatternType: ANY, operation: ANY, permissionType: ANY };
  await source.admin.deleteAcls({ filters: [any] });
  await source.cli(['topic', 'create', 'orders', '--partitions', '1']);
  await source.cli(['acl', 'allow', 'billing', 'READ,WRITE', 'topic', 'orders']);
  await source.cli(['acl', 'allow', 'billing', 'READ', 'group', 'billing']);
  await source.cli(['produce', 'orders'], 'a\nb\nc\n');
  await source.cli(['consume', 'orders', '--group', 'billing', '--count', '2']);
}

/** Runs the commands of the general page about mirror topics in their order, and removes the copy again. */
async function tryEveryCommand(options: ReturnType<typeof preparePage>, target: DocumentedCluster) {
  const { step, expectAllRun } = pageRunner('operate/mirror-topics.md', options);
  await step(/mirror create/);
  await target.untilMirrored('prod', 'orders', 3);
  await target.untilCommitted('billing', 2);
  for (const command of ['list', 'update', 'verify', 'promote', 'failover', 'delete'])
    await step(new RegExp(`mirror ${command}`));
  expectAllRun();
  await target.json('topic', 'delete', 'orders');
}

async function migrate({ source, target, directory }: MigrationSetup) {
  const options = preparePage({ source, target, directory });
  const { step, expectAllRun } = pageRunner(PAGE, options);
  await step(/kafka-configs/);
  // The steps for a source that is open by default must be safe here too.
  for (const command of [/--list/, /--topic payments/, /--group '\*'/]) await step(command);

  await tryEveryCommand(options, target);

  await step(/mirror create/);
  await target.untilMirrored('prod', 'orders', 3);
  await step(/mirror pause/);
  deepStrictEqual(
    [await target.json('mirror', 'list'), (await target.json('topic', 'list')).filter(({ name }) => name === 'orders')],
    [[], []],
  );

  await step(/mirror create/);
  await step(/user set/);
  await target.untilMirrored('prod', 'orders', 3);
  match(await step(/mirror describe/), /orders/);
  await target.untilCommitted('billing', 2);
  await step(/mirror verify/);
  await rejects(target.asApplication(['produce', 'orders'], 'early\n'), /POLICY_VIOLATION/);

  await step(/--dry-run/);

  // The promotion must copy what the applications did just before they stopped.
  await source.cli(['produce', 'orders'], 'd\n');
  await source.cli(['consume', 'orders', '--group', 'billing', '--count', '1']);
  await step(/mirror promote prod$/);
  await step(/--add --deny-principal/);
  await rejects(writeToKafka(source, directory), /Not authorized/i);
  match(await step(/group describe/), /orders +0 +3 +4 /);
  await target.asApplication(['produce', 'orders'], 'e\n');
  const read = await target.asApplication(['consume', 'orders', '--group', 'billing', '--count', '2', '-f', '%o=%v ']);
  expect(read === '3=d 4=e ', `after the cutover, the group read ${read}`);
  await step(/cluster health/);

  await step(/--remove/);
  await writeToKafka(source, directory);
  await until('the report of the late record', 60_000, async () => {
    const { mirrorTopics } = await target.json('mirror', 'describe', 'prod');
    return mirrorTopics[0]!.lateOffsetCount === '1';
  });
  match(await step(/cluster health/, 4), /beyond the cutover/);
  await step(/^milena mirror delete/);
  await step(/cluster health/);
  expectAllRun();
}

export function run() {
  return withWorkDirectory(async (directory, atEnd) => {
    const source = await startSourceKafka();
    atEnd(source.stop);
    const target = await startDocumentedCluster('milena', directory);
    atEnd(() => target.cluster.stop());
    await prepareKafka(source);
    await migrate({ source, target, directory });
  });
}
