import type { KeyDefinition, KeyTable } from '../key-definition';
import { HOSTNAME_VERIFICATION } from './security-keys';

const common = { scope: 'zookeeper mode', update: 'read-only' } as const satisfies Partial<KeyDefinition>;
const onlyPem = 'PEM only.';

/** Whom a broker in ZooKeeper mode speaks for at ZooKeeper, how it proves it, and who may change its znodes. */
export const ZOOKEEPER_SECURITY_KEYS = {
  'zookeeper.set.acl': {
    ...common,
    type: 'boolean',
    default: 'false',
    doc: 'Whether only brokers may change the znodes that brokers make, and read those that may hold passwords. All brokers have to say the same of who they are: by zookeeper.digest.credentials or a TLS certificate.',
    differs: 'SASL is not supported.',
  },
  'zookeeper.digest.credentials': {
    ...common,
    type: 'password',
    form: { pattern: /^[^:]+:.+$/, text: 'user:password' },
    sensitive: true,
    doc: "Whom the broker speaks for at ZooKeeper, as user:password of ZooKeeper's scheme digest.",
    differs: 'Not a Kafka key: there a JAAS file says it, for SASL.',
  },
  'zookeeper.ssl.client.enable': {
    ...common,
    type: 'boolean',
    default: 'false',
    doc: 'Whether connections to ZooKeeper use TLS.',
  },
  'zookeeper.clientCnxnSocket': {
    ...common,
    type: 'class',
    doc: "Class of ZooKeeper's own client for its connections. With TLS it has to be org.apache.zookeeper.ClientCnxnSocketNetty where it is given.",
  },
  'zookeeper.ssl.truststore.location': {
    ...common,
    type: 'string',
    doc: "File with the certificates that ZooKeeper's are checked against; those of the runtime when not set.",
  },
  'zookeeper.ssl.truststore.type': {
    ...common,
    type: 'string',
    doc: 'What kind of file it is; told by its ending when not set.',
    differs: onlyPem,
  },
  'zookeeper.ssl.keystore.location': {
    ...common,
    type: 'string',
    doc: "File with the broker's private key and its certificates, for a ZooKeeper that asks for them.",
  },
  'zookeeper.ssl.keystore.type': {
    ...common,
    type: 'string',
    doc: 'What kind of file it is; told by its ending when not set.',
    differs: onlyPem,
  },
  'zookeeper.ssl.keystore.password': {
    ...common,
    type: 'password',
    sensitive: true,
    doc: 'Password of the private key, when it is encrypted.',
  },
  'zookeeper.ssl.endpoint.identification.algorithm': {
    ...common,
    type: 'string',
    default: 'HTTPS',
    form: HOSTNAME_VERIFICATION,
    doc: "HTTPS checks that ZooKeeper's certificate names the host that is connected to; empty, it does not matter.",
  },
} as const satisfies KeyTable;
