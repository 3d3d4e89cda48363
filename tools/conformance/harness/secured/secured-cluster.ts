// The cluster kind `secured`: `milena dev --secure`, with an ordinary user for the clients of a case.
import { randomUUID } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setDefaultCACertificates } from 'node:tls';
import kafkajs from 'kafkajs';
import { metadataOf } from '../clients/kcat.ts';
import { runMilena, startCluster, type ClusterOptions, type Cluster } from '../cluster.ts';
import { until } from '../process.ts';
import { readProperties, writeProperties } from '../properties.ts';
import { fetchFrom } from './client-security.ts';
import { kafkajsClient } from './kafka-clients.ts';

/** Returns the path of a file in the cluster's security directory. */
type SecurityFile = (name: string) => string;

const USER = 'app';
/** The only topic that the user may not access. The authorizer would not deny it to a super user. */
const DENIED_TOPIC = 'denied-by-acl';
/** The cases also administer their cluster. The user lacks CLUSTER_ACTION, which only brokers need. */
const ACLS = [
  acl('ALLOW', 'ALL', 'TOPIC', '*'),
  acl('ALLOW', 'ALL', 'GROUP', '*'),
  acl('ALLOW', 'ALL', 'TRANSACTIONAL_ID', '*'),
  acl('ALLOW', 'ALTER', 'CLUSTER', 'kafka-cluster'),
  acl('ALLOW', 'ALTER_CONFIGS', 'CLUSTER', 'kafka-cluster'),
  acl('DENY', 'ALL', 'TOPIC', DENIED_TOPIC),
];
const APPLIED_WITHIN_MS = 60_000;

/**
 * Starts a cluster with TLS on every listener, also between the nodes, and with SCRAM and ACLs. From then on the clients
 * of this process and of its children authenticate as the user `app`, so a case can use one such cluster at a time.
 */
export async function startSecuredCluster(options: ClusterOptions = {}) {
  const gateways = options.gateways || (options.registries ? 1 : 0);
  const cluster = await startCluster({ ...options, gateways, secure: true });
  const file = (name: string) => join(cluster.data, 'security', name);
  try {
    // In this order, a node that knows the user also knows all of its ACLs.
    await createAcls(cluster.bootstrap, file);
    if (options.registries) await allowSubjects(cluster, file);
    const password = await createUser(cluster.bootstrap, file);
    configureClients(file, password);
    await untilAclsApply(cluster);
    await untilRegistriesAdmit(cluster);
  } catch (error) {
    await cluster.stop();
    throw error;
  }
  return cluster;
}

/** An ACL of the user, as KafkaJS takes it. */
function acl(
  permission: keyof typeof kafkajs.AclPermissionTypes,
  operation: keyof typeof kafkajs.AclOperationTypes,
  resourceType: keyof typeof kafkajs.AclResourceTypes,
  resourceName: string,
) {
  return {
    principal: `User:${USER}`,
    host: '*',
    permissionType: kafkajs.AclPermissionTypes[permission],
    operation: kafkajs.AclOperationTypes[operation],
    resourceType: kafkajs.AclResourceTypes[resourceType],
    resourceName,
    resourcePatternType: kafkajs.ResourcePatternTypes.LITERAL,
  };
}

/** Creates the ACLs as the administrator. One KafkaJS request takes much less time than a `milena acl` command each. */
async function createAcls(bootstrap: string, file: SecurityFile) {
  const admin = kafkajsClient({
    address: bootstrap.split(',')[0]!,
    ca: file('ca.crt'),
    mechanism: 'scram-sha-512',
    user: 'admin',
    password: readProperties(file('admin.kcat.conf'))['sasl.password'],
  }).admin();
  await admin.connect();
  await admin.createAcls({ acl: ACLS }).finally(() => admin.disconnect());
}

/** Only the admin API creates ACLs on subjects, so a cluster with a registry also has a gateway. */
async function allowSubjects(cluster: Cluster, file: SecurityFile) {
  const gateway = cluster.listener('gateway', cluster.ids('gateway')[0]!, 'GRPC');
  const asAdmin = ['--admin-server', gateway, '--command-config', file('admin.properties')];
  await runMilena(['acl', 'allow', USER, 'ALL', 'subject', '*', ...asAdmin]);
}

/** Creates the user as the administrator, and returns its password. */
async function createUser(bootstrap: string, file: SecurityFile) {
  const password = randomUUID();
  const asAdmin = ['-b', bootstrap, '--command-config', file('admin.properties')];
  await runMilena(['user', 'set', USER, '--password-stdin', ...asAdmin], { input: password });
  return password;
}

/** Writes the user's configuration files, and sets the variables that client-security.ts and the clients read. */
function configureClients(file: SecurityFile, password: string) {
  const librdkafka = { ...readProperties(file('admin.kcat.conf')), 'sasl.username': USER, 'sasl.password': password };
  // With Nagle's algorithm, a request of more than one TLS record waits 40 ms for a delayed ACK, also from Kafka.
  writeProperties(file(`${USER}.kcat.conf`), { ...librdkafka, 'socket.nagle.disable': 'true' });
  writeProperties(file(`${USER}.properties`), {
    ...readProperties(file('admin.properties')),
    'sasl.jaas.config': `org.apache.kafka.common.security.scram.ScramLoginModule required username="${USER}" password="${password}";`,
  });
  Object.assign(process.env, {
    CONFORMANCE_CLIENT_SECURITY: JSON.stringify(librdkafka),
    CONFORMANCE_OPERATOR_CONFIG: file('operator.properties'),
    KCAT_CONFIG: file(`${USER}.kcat.conf`),
    MILENA_COMMAND_CONFIG: file(`${USER}.properties`),
  });
  // `fetch` has no option for a CA.
  setDefaultCACertificates([readFileSync(file('ca.crt'), 'utf8')]);
}

/** Waits until every broker authenticates the user and denies it a topic, which proves that ACLs decide its access. */
async function untilAclsApply(cluster: Cluster) {
  for (const address of cluster.bootstrap.split(',')) {
    await until(`the broker at ${address} to deny ${DENIED_TOPIC} to ${USER}`, APPLIED_WITHIN_MS, async () => {
      const metadata = await metadataOf(address, DENIED_TOPIC).catch(() => undefined);
      return metadata?.topics[0]?.error === 'Broker: Topic authorization failed';
    });
  }
}

/** Waits until every schema registry knows the user. */
async function untilRegistriesAdmit(cluster: Cluster) {
  for (const id of cluster.ids('registry')) {
    const isAdmitted = async () => (await fetchFrom(cluster.listener('registry', id, 'HTTP'), '/subjects')).ok;
    await until(`registry ${id} to admit ${USER}`, APPLIED_WITHIN_MS, isAdmitted);
  }
}
