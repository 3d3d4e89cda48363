import { equal, match } from 'node:assert/strict';
import type { Note } from '../harness/case-context.ts';
import { startCopyGate } from '../harness/live-migration/copy-gate.ts';
import { CONTROLLER_IDS, type BrokerMode } from '../harness/live-migration/operator.ts';
import { MIGRATION_NEEDS, migrateUnderLoad, type MigrationFixture } from '../harness/live-migration/under-load.ts';
import { run as runCommand, until } from '../harness/process.ts';

export const title =
  'a migration under load survives kill -9 of the active controller in each phase, and mistakes of the operator';
export const needs = MIGRATION_NEEDS;
export const tier = 'full';
export const timeoutMs = 800_000;

/** Kills the active controller, and restarts it when another one serves in the phase `next`. */
async function killControllerInPhase(
  { operator, expectService }: MigrationFixture,
  phase: string,
  { next = phase, afterKill = () => {} } = {},
) {
  await operator.expectPhase(phase);
  const id = await operator.quorum.activeController(60_000);
  await operator.quorum.kill9('controller', id);
  afterKill();
  await operator.expectPhase(next);
  await expectService(`the failover in ${phase}`);
  operator.quorum.restart('controller', id);
  await operator.quorum.isReady('controller', id, 60_000);
}

/** Starts a KRaft-mode broker with an older configuration, which must fail, and then with the right one. */
async function expectRejectedStart({ operator }: MigrationFixture, id: number, mode: BrokerMode, message: RegExp) {
  await operator.stopBroker(id);
  operator.configureBroker(id, mode);
  const { argv } = operator.brokers.process('broker', id);
  const { code, stderr } = await runCommand(argv[0]!, argv.slice(1), { anyExit: true });
  equal(code, 1, stderr);
  match(stderr.trim().split('\n').at(-1) ?? '', message);
  operator.startBroker(id, 'kraft');
  await operator.expectInSync(id);
}

async function beforeCopy(fixture: MigrationFixture) {
  const { operator } = fixture;
  const gate = await startCopyGate(operator.brokers.address);
  const [last, ...started] = CONTROLLER_IDS;
  await operator.provisionQuorum({ started, set: { 'zookeeper.connect': gate.connect } });
  await operator.expectPhase('WAITING_FOR_CONTROLLERS');
  await operator.quorum.killController();
  await operator.expectPhase('WAITING_FOR_CONTROLLERS');
  operator.quorum.restart('controller', last!);
  await operator.rollBrokers('migrating', [1, 2]);
  await killControllerInPhase(fixture, 'WAITING_FOR_BROKERS');
  // This broker may be unable to rejoin the ISR before the copy ends, because no controller is active.
  await operator.stopBroker(3);
  operator.startBroker(3, 'migrating');
  await gate.claimed();
  await killControllerInPhase(fixture, 'LOADING', { next: 'HYBRID', afterKill: gate.open });
  await operator.expectInSync(3);
}

async function inHybrid(fixture: MigrationFixture) {
  const { operator, expectService } = fixture;
  await operator.rollBrokers('kraft', [1]);
  await killControllerInPhase(fixture, 'HYBRID');
  await operator.brokers.deleteZnode('/controller');
  const claim = await until('a new controller', 60_000, () => operator.brokers.znode('/controller'));
  equal(claim.brokerid, await operator.quorum.activeController());
  await expectService('the deletion of /controller');
  match((await operator.run(/^migrate finalize/, { code: 1 })).stderr, /ZooKeeper mode/);
  await expectRejectedStart(fixture, 1, 'zookeeper', /zookeeper\.metadata\.migration\.enable/);
}

export const run = (note: Note) =>
  migrateUnderLoad(note, async (fixture) => {
    const { operator } = fixture;
    await beforeCopy(fixture);
    await inHybrid(fixture);
    await operator.rollBrokers('kraft', [2, 3]);
    await killControllerInPhase(fixture, 'DUAL_WRITE');
    // As in Kafka, this finalizes the migration without `milena migrate finalize`.
    await operator.rollControllersWithoutZookeeper();
    await killControllerInPhase(fixture, 'FINALIZED');
  });
