import type { Note } from '../harness/case-context.ts';
import { finishMigration, migrateUnderLoad, type MigrationFixture } from '../harness/live-migration/under-load.ts';
import { makeSecurityDirectory } from '../harness/secured/security-directory.ts';
import { startShims } from '../harness/zookeeper-mode.ts';

export const title =
  'brokers on shims migrate under load, with mTLS between the nodes and separate certificates for each role';
export const needs = ['kcat', 'python'];
export const tier = 'full';
export const timeoutMs = 600_000;

const PROTOCOLS = 'PLAINTEXT:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT,INTERNAL:SSL,CONTROLLER:SSL';

async function scenario(fixture: MigrationFixture) {
  await fixture.operator.provisionQuorum();
  await fixture.operator.expectPhase('WAITING_FOR_BROKERS');
  await fixture.operator.rollBrokers('migrating');
  await finishMigration(fixture);
}

export async function run(note: Note) {
  const directory = await makeSecurityDirectory();
  const keysOf = async (role: string) => ({
    ...directory.stores,
    'ssl.keystore.location': await directory.certificate(role, '--role', role, '--host', '127.0.0.1'),
    'listener.security.protocol.map': PROTOCOLS,
  });
  try {
    const brokerKeys = await keysOf('broker');
    const controllerKeys = await keysOf('controller');
    const commandConfig = directory.file('operator.properties');
    await migrateUnderLoad(note, scenario, { startZookeeper: startShims, brokerKeys, controllerKeys, commandConfig });
  } finally {
    directory.remove();
  }
}
