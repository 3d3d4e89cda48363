import type { Note } from '../harness/case-context.ts';
import type { CliOutputs } from '../harness/clients/cli-outputs.ts';
import { startCopyGate } from '../harness/live-migration/copy-gate.ts';
import { CONTROLLER_IDS, STATUS } from '../harness/live-migration/operator.ts';
import {
  MIGRATION_NEEDS,
  finishMigration,
  migrateUnderLoad,
  type MigrationFixture,
} from '../harness/live-migration/under-load.ts';
import { until } from '../harness/process.ts';

export const title =
  'a migration under load is rolled back from each phase before the copy is committed, and then succeeds';
export const needs = MIGRATION_NEEDS;
export const tier = 'full';
export const timeoutMs = 800_000;

async function rollBackFrom(
  phase: string,
  { operator, expectService }: MigrationFixture,
  whileRollingBack = async () => {},
) {
  await operator.expectPhase(phase);
  await Promise.all([operator.rollBack(), whileRollingBack()]);
  await operator.expectPhase('ROLLED_BACK');
  await operator.removeQuorum();
  await expectService(`the rollback from ${phase}`);
}

export const run = (note: Note) =>
  migrateUnderLoad(note, async (fixture) => {
    const { operator } = fixture;
    await operator.provisionQuorum();
    await operator.rollBrokers('migrating', [1]);
    await rollBackFrom('WAITING_FOR_BROKERS', fixture);

    await operator.provisionQuorum({ started: CONTROLLER_IDS.slice(1) });
    await operator.rollBrokers('migrating', [2, 3]);
    await rollBackFrom('WAITING_FOR_CONTROLLERS', fixture);

    const gate = await startCopyGate(operator.brokers.address);
    await operator.provisionQuorum({ set: { 'zookeeper.connect': gate.connect } });
    await gate.claimed();
    // The rollback needs ZooKeeper only after it is committed.
    const isCommitted = async () =>
      (await operator.run<CliOutputs['migrate status']>(STATUS)).json.phase === 'ROLLED_BACK';
    await rollBackFrom('LOADING', fixture, () =>
      until('the rollback to be committed', 60_000, isCommitted).then(gate.open),
    );

    await operator.provisionQuorum();
    await finishMigration(fixture);
  });
