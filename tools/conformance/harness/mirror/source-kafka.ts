// Apache Kafka as the source of a mirror link. Its plaintext listener admits every request, for the case's own clients.
// Its SASL_SSL listener is for the link, whose user has only the permissions that the manual lists.
import { randomUUID } from 'node:crypto';
import kafkajs, { type AclEntry } from 'kafkajs';
import { startApacheKafka } from '../apache-kafka.ts';
import { startApacheZookeeper } from '../apache-zookeeper.ts';
import { runMilena } from '../cluster.ts';
import { kafka2ClassPath, kafka3ClassPath, kafkaClassPath } from '../prerequisites.ts';
import { run, until } from '../process.ts';
import { freeAddress, withListener, writeProperties } from '../properties.ts';
import { kafkajsClient } from '../secured/kafka-clients.ts';
import { makeSecurityDirectory } from '../secured/security-directory.ts';

const LINK_USER = 'mirror';
const READY_WITHIN_MS = 180_000;
const SCRAM_MODULE = 'org.apache.kafka.common.security.scram.ScramLoginModule';
const STANDARD_AUTHORIZER = 'org.apache.kafka.metadata.authorizer.StandardAuthorizer';
const VERSIONS = {
  2.8: { classPath: kafka2ClassPath, hasZookeeper: true, authorizer: 'kafka.security.authorizer.AclAuthorizer' },
  3.9: { classPath: kafka3ClassPath, hasZookeeper: false, authorizer: STANDARD_AUTHORIZER },
  4.4: { classPath: kafkaClassPath, hasZookeeper: false, authorizer: STANDARD_AUTHORIZER },
};

const ACCESS = {
  closed: {},
  open: { 'allow.everyone.if.no.acl.found': 'true' },
  'no authorizer': { 'authorizer.class.name': '' },
};

/** What a user without ACLs may do at a source. */
export type SourceAccess = keyof typeof ACCESS;
export type SourceKafka = Awaited<ReturnType<typeof startSourceKafka>>;

/** The number of a member of one of KafkaJS's enums. */
const valueOf = (members: Readonly<Record<string, string | number>>, name: string | undefined) =>
  Number(members[name!]);

/** An ACL of the link's user as KafkaJS takes it, from words such as `ALLOW READ TOPIC *`. */
export function linkAcl(words: string): AclEntry {
  const [permission, operation, resourceType, resourceName] = words.split(' ');
  return {
    principal: `User:${LINK_USER}`,
    host: '*',
    permissionType: valueOf(kafkajs.AclPermissionTypes, permission),
    operation: valueOf(kafkajs.AclOperationTypes, operation),
    resourceType: valueOf(kafkajs.AclResourceTypes, resourceType),
    resourceName: resourceName!,
    resourcePatternType: kafkajs.ResourcePatternTypes.LITERAL,
  };
}

const LINK_ACLS = ['ALLOW READ TOPIC *', 'ALLOW DESCRIBE_CONFIGS TOPIC *', 'ALLOW DESCRIBE GROUP *'].map(linkAcl);

/**
 * Starts a source, and resolves when the link's user can authenticate at every broker. The case `needs` `kafkaTools`
 * for version 4.4, `kafka3` for 3.9, and `kafka2` and `zookeeperTools` for 2.8, which runs with ZooKeeper.
 * `access` is what a user without ACLs may do; only a source that is `closed` gets ACLs for the link's user.
 */
export async function startSourceKafka({
  version = '4.4',
  brokers = 1,
  access = 'closed',
  set = {},
}: {
  version?: '2.8' | '3.9' | '4.4';
  brokers?: number;
  access?: SourceAccess;
  set?: Record<string, string>;
} = {}) {
  const { classPath, hasZookeeper, authorizer } = VERSIONS[version];
  const security = await makeSecurityDirectory();
  const cleanUps: (() => unknown)[] = [security.remove];
  const stop = async () => {
    for (const cleanUp of cleanUps.splice(0).reverse()) await cleanUp();
  };
  try {
    const zookeeper = hasZookeeper ? await startApacheZookeeper() : undefined;
    cleanUps.push(() => zookeeper?.stop());
    const secureAddresses: string[] = [];
    while (secureAddresses.length < brokers) secureAddresses.push(await freeAddress());
    const keystore = await issueKeystore(security);
    const kafka = await startApacheKafka({
      nodes: brokers,
      classPath: classPath(),
      zookeeper: zookeeper?.address,
      javaOptions: ['-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC'],
      set(properties) {
        const address = secureAddresses[Number(properties['node.id'] ?? properties['broker.id']) - 1]!;
        const listener = withListener(properties, { name: 'SECURE', protocol: 'SASL_SSL', address });
        return { ...listener, ...keystore, ...brokerProperties(brokers, authorizer), ...ACCESS[access], ...set };
      },
    });
    cleanUps.push(kafka.stop);
    const source = describeSource({ kafka, security, secureAddresses, access });
    cleanUps.push(() => source.admin.disconnect());
    await source.admitLinkUser();
    return Object.assign(source, { version, stop });
  } catch (error) {
    await stop();
    throw error;
  }
}

/** A PKCS#12 keystore, which every version reads. */
async function issueKeystore(security: Awaited<ReturnType<typeof makeSecurityDirectory>>) {
  const keystore = security.file('source.p12');
  await run('openssl', [
    'pkcs12',
    '-export',
    '-in',
    security.file('node-1.pem'),
    '-out',
    keystore,
    '-passout',
    'pass:source',
  ]);
  return { 'ssl.keystore.type': 'PKCS12', 'ssl.keystore.location': keystore, 'ssl.keystore.password': 'source' };
}

const brokerProperties = (brokers: number, authorizer: string) => ({
  'inter.broker.listener.name': 'PLAINTEXT',
  'sasl.enabled.mechanisms': 'SCRAM-SHA-512',
  'listener.name.secure.scram-sha-512.sasl.jaas.config': `${SCRAM_MODULE} required;`,
  // The link must re-authenticate several times in a case.
  'listener.name.secure.scram-sha-512.connections.max.reauth.ms': '20000',
  'authorizer.class.name': authorizer,
  'super.users': 'User:ANONYMOUS',
  'auto.create.topics.enable': 'false',
  'default.replication.factor': `${brokers}`,
  'offsets.topic.replication.factor': `${brokers}`,
  'offsets.topic.num.partitions': '3',
  'transaction.state.log.replication.factor': `${brokers}`,
  'transaction.state.log.num.partitions': '3',
  'group.initial.rebalance.delay.ms': '0',
  'log.cleaner.backoff.ms': '500',
  'log.cleaner.dedupe.buffer.size': '4194304',
  'log.index.size.max.bytes': '65536',
});

function describeSource({
  kafka,
  security,
  secureAddresses,
  access,
}: {
  kafka: Awaited<ReturnType<typeof startApacheKafka>>;
  security: Awaited<ReturnType<typeof makeSecurityDirectory>>;
  secureAddresses: readonly string[];
  access: SourceAccess;
}) {
  const password = randomUUID();
  const configFile = security.file('source.properties');
  writeProperties(configFile, {
    'security.protocol': 'SASL_SSL',
    'ssl.truststore.type': 'PEM',
    'ssl.truststore.location': security.file('ca.crt'),
    'sasl.mechanism': 'SCRAM-SHA-512',
    'sasl.jaas.config': `${SCRAM_MODULE} required username="${LINK_USER}" password="${password}";`,
  });
  const client = new kafkajs.Kafka({
    brokers: kafka.address.split(','),
    logLevel: kafkajs.logLevel.NOTHING,
    connectionTimeout: 10_000,
    retry: { retries: 30, maxRetryTime: 2_000 },
  });
  // The environment may hold the credentials for a secured Milena cluster.
  const cli = (args: string[], input?: string, bootstrap = kafka.address) =>
    runMilena([...args, '-b', bootstrap], { input, env: { MILENA_COMMAND_CONFIG: '' } });
  return {
    /** The plaintext listeners. */
    bootstrap: kafka.address,
    /** The SASL_SSL listeners, for `--source`. */
    secureBootstrap: secureAddresses.join(','),
    /** The client properties of the link's user, for `--source-config`. */
    configFile,
    password,
    /** A PEM file with a key and a certificate of the source's CA. */
    certificateFile: security.file('node-1.pem'),
    /** The brokers, each with `id`, `address`, `data`, `kill`, `start` and `isReady`. */
    nodes: kafka.nodes,
    /** KafkaJS on the plaintext listeners. `admin` is connected. */
    client,
    admin: client.admin(),
    /** Runs a `milena` command against the source, with optional standard input. */
    cli,
    /** Creates the link's user and its ACLs. Only a source whose data was replaced needs a second call. */
    async admitLinkUser() {
      // KafkaJS fails if a topic that it has seen no longer exists.
      await this.admin.disconnect();
      const admin = (this.admin = client.admin());
      await admin.connect();
      const isComplete = async () => (await admin.describeCluster()).brokers.length === secureAddresses.length;
      await until('all brokers of the source', READY_WITHIN_MS, isComplete);
      if (access === 'closed') await admin.createAcls({ acl: LINK_ACLS });
      // In ZooKeeper mode only the controller accepts this request.
      const { controller } = await admin.describeCluster();
      const controllerAddress = kafka.nodes.find(({ id }) => id === controller)?.address;
      await cli(['user', 'set', LINK_USER, '--password-stdin'], password, controllerAddress);
      for (const address of secureAddresses) {
        const login = { address, ca: security.file('ca.crt'), mechanism: 'scram-sha-512', user: LINK_USER, password };
        await until(`${address} to authenticate the link's user`, READY_WITHIN_MS, () => authenticates(login));
      }
    },
  };
}

async function authenticates(login: Parameters<typeof kafkajsClient>[0]) {
  const admin = kafkajsClient(login).admin();
  const isConnected = await admin.connect().then(
    () => true,
    () => false,
  );
  await admin.disconnect();
  return isConnected;
}
