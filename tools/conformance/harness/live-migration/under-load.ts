// The setup of the live migration cases: three brokers in ZooKeeper mode with ACLs, and clients that never stop.
import { startApacheZookeeper } from '../apache-zookeeper.ts';
import { withDetails } from '../process.ts';
import { freeAddress } from '../properties.ts';
import { startZookeeperMode } from '../zookeeper-mode.ts';
import { DENIED_USER_JAAS } from './denied-user.ts';
import { createMetadataChanges } from './metadata-changes.ts';
import { CONTROLLER_IDS, Operator } from './operator.ts';
import { startWorkload } from './workload.ts';

/** What a scenario of `migrateUnderLoad` gets. */
export interface MigrationFixture {
  operator: Operator;
  expectService: (step: string) => Promise<void>;
}

export const MIGRATION_NEEDS = ['kcat', 'python', 'zookeeperTools'];

const SHARED_KEYS = {
  'super.users': 'User:ANONYMOUS;User:operator',
  'allow.everyone.if.no.acl.found': 'true',
  'min.insync.replicas': '2',
};
const BROKER_KEYS = {
  'authorizer.class.name': 'kafka.security.authorizer.AclAuthorizer',
  'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-512',
  'sasl.jaas.config': DENIED_USER_JAAS,
  'zookeeper.session.timeout.ms': '18000',
  'offsets.topic.num.partitions': '3',
  'transaction.state.log.num.partitions': '3',
};

/**
 * Runs `scenario` while the clients run, and then checks every record. The scenario gets the operator, and
 * `expectService(step)`, which changes metadata and waits until new records have passed through all clients.
 */
export async function migrateUnderLoad(
  note: (text: string) => void,
  scenario: (fixture: MigrationFixture) => Promise<void>,
  options: {
    startZookeeper?: () => Promise<{ address: string; stop(): unknown }>;
    brokerKeys?: Record<string, string>;
    controllerKeys?: Record<string, string>;
    commandConfig?: string;
  } = {},
) {
  const { startZookeeper = startApacheZookeeper, brokerKeys, commandConfig } = options;
  const set = Object.entries({ ...SHARED_KEYS, ...BROKER_KEYS, ...brokerKeys }).map((setting) => setting.join('='));
  const brokers = await startZookeeperMode({ startZookeeper, set, extraListeners: ['SASL_PLAINTEXT'] });
  const controllerAddresses = [];
  while (controllerAddresses.length < CONTROLLER_IDS.length) controllerAddresses.push(await freeAddress());
  const controllerKeys = { ...SHARED_KEYS, ...options.controllerKeys };
  const operator = new Operator({ brokers, controllerAddresses, controllerKeys, commandConfig });
  const changeMetadata = createMetadataChanges(brokers.bootstrap.split(','));
  let workload: Awaited<ReturnType<typeof startWorkload>> | undefined;
  let lastStep = 'the start';
  async function expectService(step: string) {
    lastStep = step;
    await changeMetadata();
    await workload!.expectProgress();
  }
  try {
    workload = await startWorkload(brokers);
    await expectService('the start of the clients');
    await scenario({ operator, expectService });
    note(await workload.finish());
  } catch (error) {
    throw withDetails(error, `after ${lastStep}\n${workload?.describe() ?? ''}`);
  } finally {
    workload?.kill();
    // The brokers stop first, because their controlled shutdown needs the quorum.
    await brokers.stop();
    await operator.quorum.stop();
  }
}

/** Steps 5 to 7 from the phase HYBRID on, and then the end of ZooKeeper. */
export async function finishMigration({ operator, expectService }: MigrationFixture) {
  await operator.expectPhase('HYBRID');
  await expectService('the copy');
  await operator.rollBrokers('kraft');
  await operator.expectPhase('DUAL_WRITE');
  await expectService('the restart in KRaft mode');
  await operator.run(/^migrate finalize/);
  await operator.rollControllersWithoutZookeeper();
  await operator.brokers.zookeeper.stop();
  await operator.expectPhase('FINALIZED');
  await expectService('the end of ZooKeeper');
}
