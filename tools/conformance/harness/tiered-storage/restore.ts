// Runs `milena backup` and `milena restore`, and checks that a restored cluster has what its source had besides records.
import { deepStrictEqual, equal, match } from 'node:assert/strict';
import { join } from 'node:path';
import kafkajs, { type Admin } from 'kafkajs';
import type { CliOutputs } from '../clients/cli-outputs.ts';
import { produce, produceLines, readAll } from '../clients/kcat.ts';
import { runMilena, type Cluster } from '../cluster.ts';
import { expect, run, until, type RunOptions } from '../process.ts';
import { writeProperties } from '../properties.ts';
import { registryCalls } from '../schema-registry.ts';
import { clientCredentials, kafkajsSecurity, librdkafkaSecurity } from '../secured/client-security.ts';

type RestoreReport = CliOutputs['restore'];

/** The `set` of `startCluster` that encrypts the backups. */
export const BACKUP_KEY = 'remote.log.backup.encryption.key=the key of the conformance cases';

const UNTIERED = 'untiered';
const ALICE = { 'sasl.username': 'alice', 'sasl.password': 'password-of-alice' };
const SCHEMAS = ['"string"', '"int"', '"long"'];

/** Runs a command of the CLI as the cluster's administrator. */
export function administer(cluster: Cluster, args: readonly string[], options: RunOptions = {}) {
  const env = {
    MILENA_BOOTSTRAP_SERVER: cluster.bootstrap,
    MILENA_ADMIN_SERVER: cluster.listener('gateway', cluster.ids('gateway')[0]!, 'GRPC'),
    ...(clientCredentials() && { MILENA_COMMAND_CONFIG: join(cluster.data, 'security', 'admin.properties') }),
  };
  return runMilena(args, { timeoutMs: 180_000, env, ...options });
}

/** Runs `milena restore` with these options, and returns its report. */
export async function restore(cluster: Cluster, ...options: string[]): Promise<RestoreReport> {
  return JSON.parse((await administer(cluster, ['restore', ...options, '-o', 'json'])).stdout);
}

/** The end offset of each partition of a topic in the report of a restore. */
export function restoredEnds(report: RestoreReport, topic: string) {
  return report.topics.find(({ name }) => name === `topics/${topic}`)!.partitions.map((each) => Number(each.endOffset));
}

/** Makes a recovery point. Repeats the command until it succeeds: a coordinator that has just moved is still loading. */
export function backUp(cluster: Cluster) {
  return until(
    'a backup',
    60_000,
    async () => (await administer(cluster, ['backup', 'create', '--wait'], { anyExit: true })).code === 0,
  );
}

async function withAdmin<Result>(cluster: Cluster, use: (admin: Admin) => Promise<Result>) {
  const options = { brokers: cluster.bootstrap.split(','), logLevel: kafkajs.logLevel.NOTHING, ...kafkajsSecurity() };
  const admin = new kafkajs.Kafka(options).admin();
  await admin.connect();
  return use(admin).finally(() => admin.disconnect());
}

/** Returns the offset of the next record that a consumer of `group` gets from partition 0, with KIP-320's validation. */
async function resumedOffset(cluster: Cluster, group: string, topic: string) {
  const consume = ['-C', '-b', cluster.bootstrap, '-t', topic, '-p', '0', '-o', 'stored', '-c', '1', '-f', '%o'];
  const settings = [`group.id=${group}`, 'auto.offset.reset=error', 'isolation.level=read_uncommitted'];
  return Number((await run('kcat', [...consume, ...settings.flatMap((each) => ['-X', each])])).stdout);
}

/**
 * Gives a cluster with a gateway and a registry an untiered topic, schemas, a user with an ACL, and two groups in
 * partition 0 of `topic`. Then backs it up, and returns the check of a restored cluster whose partition 0 ends at `end`.
 */
export async function populateAndBackUp(source: Cluster, topic: string) {
  await administer(source, ['topic', 'create', UNTIERED, '--partitions', '2', '--config', 'retention.ms=123456789']);
  await produceLines(source.bootstrap, UNTIERED, 'lost\n');
  await administer(source, ['user', 'set', 'alice', '--password-stdin'], { input: ALICE['sasl.password'] });
  if (clientCredentials() !== undefined) await administer(source, ['acl', 'allow', 'alice', 'READ', 'topic', topic]);
  const register = (cluster: Cluster, index: number) =>
    registryCalls(cluster)<{ id: number }>('POST', `/subjects/subject-${index}/versions`, { schema: SCHEMAS[index] });
  const ids = [(await register(source, 0)).body.id, (await register(source, 1)).body.id];
  await administer(source, ['group', 'reset-offsets', 'behind', topic, '--to', '2']);
  await administer(source, ['group', 'reset-offsets', 'at-end', topic, '--to', 'end']);
  await backUp(source);

  return async function verifyRestored(cluster: Cluster, report: RestoreReport, end: number) {
    match(report.warnings.map(({ message }) => message).join('\n'), /WITHOUT RECORDS: untiered/);
    deepStrictEqual(await readAll(cluster.bootstrap, UNTIERED), []);
    match((await administer(cluster, ['config', 'get', 'topic', UNTIERED, 'retention.ms'])).stdout, /123456789/);

    for (const [index, id] of ids.entries())
      equal(
        (await registryCalls(cluster)<{ schema: string }>('GET', `/schemas/ids/${id}`)).body.schema,
        SCHEMAS[index],
      );
    equal((await register(cluster, 2)).body.id, ids[1]! + 1);

    const [committed] = await withAdmin(cluster, (admin) => admin.fetchOffsets({ groupId: 'at-end', topics: [topic] }));
    equal(committed!.partitions.find(({ partition }) => partition === 0)!.offset, `${end}`);
    await produce(cluster.bootstrap, topic, 'after the restore\n', {
      partition: 0,
      settings: ['enable.idempotence=true'],
    });
    // The leader may first have written the markers of transactions that were open at the remote end.
    const resumed = await resumedOffset(cluster, 'at-end', topic);
    expect(resumed >= end && resumed <= end + 3, `the group resumed at offset ${resumed} instead of ${end}`);
    equal(await resumedOffset(cluster, 'behind', topic), 2);

    if (clientCredentials() === undefined) return;
    const aliceFile = join(cluster.data, 'alice.kcat.conf');
    writeProperties(aliceFile, { ...librdkafkaSecurity(), ...ALICE });
    const readAsAlice = (name: string) =>
      run('kcat', ['-F', aliceFile, '-C', '-b', cluster.bootstrap, '-t', name, '-c', '1', '-e', '-f', '%o'], {
        anyExit: true,
      });
    equal((await readAsAlice(topic)).code, 0);
    match((await readAsAlice(UNTIERED)).stderr, /Topic authorization failed/);
  };
}
