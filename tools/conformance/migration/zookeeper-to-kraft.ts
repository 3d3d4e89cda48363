import { deepStrictEqual, equal } from 'node:assert/strict';
import type { Note } from '../harness/case-context.ts';
import type { CliOutputs } from '../harness/clients/cli-outputs.ts';
import { MIGRATION_NEEDS, finishMigration, migrateUnderLoad } from '../harness/live-migration/under-load.ts';

export const title =
  'the steps of docs/migrate/zookeeper-to-kraft.md migrate three brokers under load, and no record is lost';
export const needs = MIGRATION_NEEDS;
export const tier = 'full';
export const timeoutMs = 600_000;

export const run = (note: Note) =>
  migrateUnderLoad(note, async (fixture) => {
    const { operator } = fixture;
    await operator.provisionQuorum();
    await operator.expectPhase('WAITING_FOR_BROKERS');
    await operator.run(/^migrate check --bootstrap-controller/);
    await operator.rollBrokers('migrating');
    await finishMigration(fixture);
    equal((await operator.run<CliOutputs['broker list']>(/^broker list/)).json.length, 3);
    await operator.rollBack({ code: 1 });
    // The case migration/rollback-after-copy runs the commands of a rollback.
    const unused = [...operator.unusedCommands].filter((command) => !command.startsWith('migrate rollback'));
    deepStrictEqual(unused, []);
  });
