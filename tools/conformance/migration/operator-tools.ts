import { deepStrictEqual, equal, match, rejects } from 'node:assert/strict';
import { gatewayCaller } from '../harness/admin-api-page/run-section.ts';
import { startApacheZookeeper } from '../harness/apache-zookeeper.ts';
import { withBrowser } from '../harness/browser.ts';
import type { CliOutputs } from '../harness/clients/cli-outputs.ts';
import { runMilena, type Cluster } from '../harness/cluster.ts';
import { consoleUrl } from '../harness/console/admin-calls.ts';
import { openConsole } from '../harness/console/console-tab.ts';
import { GATEWAY_ID, startGateway } from '../harness/live-migration/gateway.ts';
import { CONTROLLER_IDS, Operator } from '../harness/live-migration/operator.ts';
import { milenaExits } from '../harness/page-commands.ts';
import { until } from '../harness/process.ts';
import { freeAddress } from '../harness/properties.ts';
import { startZookeeperMode } from '../harness/zookeeper-mode.ts';

export const title =
  'milena migrate, MigrationService and the web console report each phase, a blocker and a ZooKeeper outage';
export const needs = ['chromium', 'kcat', 'zookeeperTools'];
export const tier = 'full';
export const timeoutMs = 420_000;

const WITHIN_MS = 90_000;

const text = async (...args: string[]) => (await runMilena(args)).stdout;

async function checkBeforeCopy(operator: Operator, call: ReturnType<typeof gatewayCaller>, controllers: string[]) {
  await until('the status to name the broker', WITHIN_MS, async () => {
    const { migration } = await call('MigrationService/GetMigration', {});
    return migration!.phase === 'PHASE_WAITING_FOR_BROKERS' && migration!.waitingFor![0]?.nodeId === 1;
  });
  // Two of the three are standbys.
  for (const address of controllers)
    match(await text('migrate', 'status', '--bootstrap-controller', address), /Waiting for node 1: +runs without/);
  const through = ['--bootstrap-controller', controllers.join()];
  await milenaExits(124, ['migrate', 'status', ...through, '--wait', 'HYBRID', '--timeout', '1ms']);
  await milenaExits(1, ['migrate', 'finalize', ...through]);
  await milenaExits(0, ['migrate', 'rollback', ...through, '--dry-run']);
  await call('MigrationService/RollbackMigration', { validateOnly: true });
  deepStrictEqual(await call('MigrationService/CheckMigration', {}), { findings: [] });

  await operator.stopBroker(1);
  const { json } = await milenaExits<CliOutputs['migrate check']>(1, [
    'migrate',
    'check',
    '--zookeeper',
    operator.brokers.address,
  ]);
  equal(json.findings[0]!.code, 'BROKER_OFFLINE');
  equal((await call('MigrationService/CheckMigration', {})).findings![0]!.code, 'BROKER_OFFLINE');
}

async function checkZookeeperOutage(
  zookeeper: Awaited<ReturnType<typeof startApacheZookeeper>>['servers'][number],
  call: ReturnType<typeof gatewayCaller>,
) {
  const isBlocked = async () => {
    const { health } = await call('ClusterService/GetClusterHealth', {});
    return health!.findings!.some(({ code }) => code === 'MIGRATION_BLOCKED');
  };
  await zookeeper.kill();
  // A forced rollback would lose this topic, so the controller must not acknowledge it yet.
  await rejects(call('TopicService/CreateTopic', { topic: { name: 'topics/during-outage' } }), /timed out|ZooKeeper/);
  await until('the health report to show the outage', WITHIN_MS, isBlocked);
  match((await call('MigrationService/GetMigration', {})).migration!.writeBehindLag!, /^[1-9]/);
  zookeeper.start();
  await until('the finding to disappear', WITHIN_MS, async () => !(await isBlocked()));
  await call('TopicService/GetTopic', { name: 'topics/during-outage' });
}

const finalizeInConsole = (gateway: Cluster, migrationId: string) =>
  withBrowser(async (browser) => {
    const { page, visit, check, openDialog, submitDialog } = await openConsole(browser, consoleUrl(gateway));
    const currentPhase = (hasText: string) => page.locator('[aria-current=step]', { hasText });
    await visit('/zookeeper/migration');
    await currentPhase('Dual write').waitFor();
    await (await openDialog('Finalize')).getByLabel('to confirm').fill(migrationId);
    await submitDialog();
    await currentPhase('Finalized').waitFor();
    await check();
  });

export async function run() {
  const zookeeper = await startApacheZookeeper();
  const brokers = await startZookeeperMode({ brokers: 1, startZookeeper: async () => zookeeper });
  const controllers = await Promise.all(CONTROLLER_IDS.map(freeAddress));
  const controllerKeys = { 'super.users': 'User:ANONYMOUS', 'zookeeper.session.timeout.ms': '6000' };
  const operator = new Operator({ brokers, controllerAddresses: controllers, controllerKeys });
  const forcedRollback = ['migrate', 'rollback', '--zookeeper', brokers.address];
  let gateway;
  try {
    await milenaExits(0, ['topic', 'create', 'orders', '-b', brokers.bootstrap]);
    match(await text('migrate', 'check', '--zookeeper', brokers.address), /^Cluster id: \S+\nBrokers: +1\n/);
    equal((await milenaExits<CliOutputs['migrate rollback']>(0, [...forcedRollback, '--force'])).json.deleted, false);
    await operator.provisionQuorum();
    gateway = await startGateway(brokers, controllers);
    await gateway.isReady('gateway', GATEWAY_ID, WITHIN_MS);
    const call = gatewayCaller(gateway);
    await checkBeforeCopy(operator, call, controllers);

    operator.startBroker(1, 'migrating');
    await operator.expectPhase('HYBRID');
    await rejects(call('MigrationService/FinalizeMigration', {}), /INVALID_REQUEST/);
    match((await milenaExits(1, forcedRollback)).stderr, /WARNING.*add --force/s);
    await operator.expectInSync(1);
    await operator.stopBroker(1);
    operator.startBroker(1, 'kraft');
    await operator.expectPhase('DUAL_WRITE');
    await brokers.isReady('broker', 1, WITHIN_MS);
    await rejects(call('MigrationService/RollbackMigration', {}), /INVALID_REQUEST/);
    await checkZookeeperOutage(zookeeper.servers[0]!, call);

    await finalizeInConsole(gateway, (await call('MigrationService/GetMigration', {})).migration!.migrationId!);
    equal((await call('MigrationService/GetMigration', {})).migration!.phase, 'PHASE_FINALIZED');
    await until('/migration to be marked', WITHIN_MS, async () => {
      const { stderr } = await milenaExits(1, forcedRollback);
      return stderr.includes('is finalized');
    });
    await operator.stopBroker(1);
  } finally {
    await gateway?.stop();
    await operator.quorum.stop();
    await brokers.stop();
  }
}
