import { equal, match } from 'node:assert/strict';
import type { Note } from '../harness/case-context.ts';
import { CONTROLLER_IDS } from '../harness/live-migration/operator.ts';
import {
  MIGRATION_NEEDS,
  finishMigration,
  migrateUnderLoad,
  type MigrationFixture,
} from '../harness/live-migration/under-load.ts';

export const title =
  'a migration under load is rolled back from HYBRID, from DUAL_WRITE and without the quorum, and then succeeds';
export const needs = MIGRATION_NEEDS;
export const tier = 'full';
export const timeoutMs = 1_200_000;

/** Starts an attempt with brokers that have the migration keys, and restarts the brokers `ids` in KRaft mode. */
async function moveToKraft({ operator, expectService }: MigrationFixture, ids: number[]) {
  await operator.provisionQuorum();
  await operator.expectPhase('HYBRID');
  await operator.rollBrokers('kraft', ids);
  await expectService(`the restart of brokers ${ids} in KRaft mode`);
}

async function rollBackFrom(phase: string, fixture: MigrationFixture, ids: number[]) {
  const { operator, expectService } = fixture;
  await moveToKraft(fixture, ids);
  await operator.expectPhase(phase);
  match((await operator.rollBack({ code: 1 })).stderr, /KRaft mode/);
  await operator.rollBrokers('migrating', ids);
  await operator.rollBack();
  // The command is idempotent.
  await operator.rollBack();
  await operator.removeQuorum();
  await expectService(`the rollback from ${phase}`);
}

async function rollBackByForce(fixture: MigrationFixture) {
  const { operator, expectService } = fixture;
  await moveToKraft(fixture, [2]);
  for (const id of CONTROLLER_IDS) await operator.quorum.kill9('controller', id);
  await operator.brokers.kill9('broker', 2);
  await operator.run(/^migrate rollback --zookeeper/);
  operator.startBroker(2, 'migrating');
  await operator.expectInSync(2);
  await expectService('the forced rollback');
  // A quorum that comes back has outdated metadata, and must leave ZooKeeper alone.
  const epoch = await operator.brokers.znode('/controller_epoch');
  for (const id of CONTROLLER_IDS) operator.quorum.restart('controller', id);
  await operator.quorum.activeController(60_000);
  await expectService('the return of the lost quorum');
  equal(await operator.brokers.znode('/controller_epoch'), epoch);
  await operator.removeQuorum();
}

export const run = (note: Note) =>
  migrateUnderLoad(note, async (fixture) => {
    const { operator } = fixture;
    await operator.rollBrokers('migrating');
    await rollBackFrom('HYBRID', fixture, [1]);
    await rollBackFrom('DUAL_WRITE', fixture, [1, 2, 3]);
    await operator.rollBrokers('zookeeper');
    await fixture.expectService('the removal of the migration keys');
    await operator.rollBrokers('migrating');
    await rollBackByForce(fixture);
    await operator.provisionQuorum();
    await finishMigration(fixture);
  });
