import type { KeyDefinition, KeyTable } from '../key-definition';
import { HOSTNAME_VERIFICATION } from './security-keys';

const common = { scope: 'zookeeper mode', update: 'read-only' } as const satisfies Partial<KeyDefinition>;
const onlyPem = 'Only PEM is supported.';

/** Configs for how a broker in ZooKeeper mode authenticates to ZooKeeper, uses TLS and sets znode ACLs. */
export const ZOOKEEPER_SECURITY_KEYS = {
  'zookeeper.set.acl': {
    ...common,
    type: 'boolean',
    default: 'false',
    doc: 'Whether a broker in ZooKeeper mode sets ACLs on the znodes that it creates, so that only brokers can modify them or read those that may contain passwords. All brokers must authenticate as the same identity, with zookeeper.digest.credentials or a TLS certificate.',
    differs: 'SASL authentication to ZooKeeper is not supported.',
  },
  'zookeeper.digest.credentials': {
    ...common,
    type: 'password',
    form: { pattern: /^[^:]+:.+$/, text: 'user:password' },
    sensitive: true,
    doc: 'Credentials, as user:password, with which a broker in ZooKeeper mode authenticates to ZooKeeper using the `digest` scheme.',
    differs: 'Not a Kafka config. Kafka authenticates to ZooKeeper with SASL, configured in a JAAS file.',
  },
  'zookeeper.ssl.client.enable': {
    ...common,
    type: 'boolean',
    default: 'false',
    doc: 'Whether a broker in ZooKeeper mode uses TLS for its connections to ZooKeeper.',
  },
  'zookeeper.clientCnxnSocket': {
    ...common,
    type: 'class',
    doc: 'Socket class of the Java ZooKeeper client, accepted for compatibility with Kafka. If it is set and zookeeper.ssl.client.enable is true, it must be org.apache.zookeeper.ClientCnxnSocketNetty.',
  },
  'zookeeper.ssl.truststore.location': {
    ...common,
    type: 'string',
    doc: "Path of the PEM file with the certificate authorities (CAs) that a broker uses to verify ZooKeeper's TLS certificate. If not set, the default CAs of Node.js are used.",
  },
  'zookeeper.ssl.truststore.type': {
    ...common,
    type: 'string',
    doc: 'Format of the truststore file for connections to ZooKeeper; only PEM is supported. If not set, the format is derived from the file name extension.',
    differs: onlyPem,
  },
  'zookeeper.ssl.keystore.location': {
    ...common,
    type: 'string',
    doc: 'Path of the PEM file with the private key and certificate chain that a broker presents to ZooKeeper for mutual TLS.',
  },
  'zookeeper.ssl.keystore.type': {
    ...common,
    type: 'string',
    doc: 'Format of the keystore file for connections to ZooKeeper; only PEM is supported. If not set, the format is derived from the file name extension.',
    differs: onlyPem,
  },
  'zookeeper.ssl.keystore.password': {
    ...common,
    type: 'password',
    sensitive: true,
    doc: 'Password of the private key in zookeeper.ssl.keystore.location, if the key is encrypted.',
  },
  'zookeeper.ssl.endpoint.identification.algorithm': {
    ...common,
    type: 'string',
    default: 'HTTPS',
    form: HOSTNAME_VERIFICATION,
    doc: "Controls host name verification when a broker connects to ZooKeeper with TLS. `HTTPS` checks that ZooKeeper's certificate matches its host name; empty disables the check.",
  },
} as const satisfies KeyTable;
