import { deepStrictEqual, match, rejects } from 'node:assert/strict';
import { startDocumentedCluster, withWorkDirectory } from '../harness/mirror/documented-cluster.ts';
import { PAGE, preparePage, writeToKafka, type MigrationSetup } from '../harness/mirror/migration-page.ts';
import { startSourceKafka, type SourceAccess } from '../harness/mirror/source-kafka.ts';
import { pageRunner } from '../harness/page-commands.ts';

export const title =
  'the commands of docs/migrate/live-from-apache-kafka.md lock no application out of an Apache Kafka that is open by default, and work without an authorizer';
export const needs = ['kafkaTools'];
export const tier = 'affected';
export const timeoutMs = 480_000;
export const covers = ['docs/migrate/live-from-apache-kafka.md'];

async function fromOpenKafka({ source, target, directory }: MigrationSetup) {
  const { step } = pageRunner(PAGE, preparePage({ source, target, directory }));
  await source.cli(['acl', 'allow', 'billing', 'WRITE', 'topic', 'payments']);
  await step(/kafka-configs/);
  match(await step(/--list/), /name=payments/);
  await step(/--topic payments/);
  await step(/mirror create/);
  for (const topic of ['orders', 'payments']) {
    await writeToKafka(source, directory, topic);
    await target.untilMirrored('prod', topic, 1);
  }
  await step(/--dry-run/);
  await step(/mirror promote prod$/);
  await step(/--add --deny-principal/);
  await rejects(writeToKafka(source, directory), /Not authorized/i);
  await source.cli(['topic', 'create', 'stays']);
  await writeToKafka(source, directory, 'stays');
  await step(/--remove/);
  await writeToKafka(source, directory);
  await step(/^milena mirror delete/);
  for (const topic of ['orders', 'payments']) await target.json('topic', 'delete', topic);
}

async function withoutAuthorizer({ source, target, directory }: MigrationSetup) {
  const options = preparePage({ source, target, directory });
  const { step } = pageRunner(PAGE, options);
  await step(/kafka-configs/);
  await writeToKafka(source, directory);
  match(await step(/mirror create/, 1), /ACLS_UNREADABLE.*no authorizer/);
  deepStrictEqual(await target.json('mirror', 'list'), []);
  await pageRunner(PAGE, { ...options, values: { ...options.values, ' --acls': '' } }).step(/mirror create/);
  await target.untilMirrored('prod', 'orders', 1);
  await step(/--dry-run/);
  match(await step(/mirror promote prod$/), /^orders +promoted/m);
}

export function run() {
  return withWorkDirectory(async (directory, atEnd) => {
    const target = await startDocumentedCluster('milena', directory);
    atEnd(() => target.cluster.stop());
    const migrateFrom = async (access: SourceAccess, migrate: (setup: MigrationSetup) => Promise<void>) => {
      const source = await startSourceKafka({ access });
      try {
        for (const topic of ['orders', 'payments']) await source.cli(['topic', 'create', topic, '--partitions', '1']);
        await migrate({ source, target, directory });
      } finally {
        await source.stop();
      }
    };
    await migrateFrom('open', fromOpenKafka);
    await migrateFrom('no authorizer', withoutAuthorizer);
  });
}
