import { parseJaasConfig } from '../security/jaas-config';
import type { KeyTable } from '../key-definition';

const AT_START = { scope: 'all', update: 'read-only' } as const;
const NOT_DYNAMIC = { ...AT_START, differs: 'Read at start only.' } as const;
const OURS = { ...AT_START, differs: 'Not a Kafka key.' } as const;

/** The values of an endpoint identification algorithm. */
export const HOSTNAME_VERIFICATION = { pattern: /^(https)?$/i, text: 'https or empty' } as const;

/** Encryption, logins and permission. Those of ssl, sasl and connections may follow `listener.name.<listener>.`. */
export const SECURITY_KEYS = {
  'allow.everyone.if.no.acl.found': {
    ...AT_START,
    type: 'boolean',
    default: 'false',
    doc: 'Whether everybody may do everything with a resource that no ACL is about.',
  },
  'super.users': {
    ...AT_START,
    type: 'string',
    default: '',
    doc: 'Principals who may do everything, separated by semicolons. In the ZooKeeper shim, they pass every znode ACL after authenticating with a certificate or SASL.',
  },
  'allow.unauthenticated.network.access': {
    ...OURS,
    type: 'boolean',
    default: 'false',
    doc: 'Whether a listener that asks nobody who they are may be bound to anything but loopback.',
  },
  'audit.log.file': {
    ...OURS,
    type: 'string',
    doc: 'File for failed authentications, denials and administrative changes, chained by hash. Each node needs its own file, and locks it.',
  },
  'audit.log.principal.bytes.per.hour': {
    ...OURS,
    type: 'int',
    default: '4194304',
    min: 65536,
    unit: 'bytes',
    doc: 'Audit budget of one principal at one node: how much its administrative changes may write to audit.log.file, at once and per hour. Further changes fail with THROTTLING_QUOTA_EXCEEDED. The budgets for denials and failed authentications are fractions of it.',
  },
  'inter.service.plaintext': {
    ...OURS,
    type: 'enum',
    default: 'refused',
    values: ['spoken', 'accepted', 'refused'],
    doc: 'The steps by which running services change over to TLS among themselves, a rolling restart each.',
  },
  'authorizer.class.name': {
    ...AT_START,
    type: 'string',
    default: '',
    doc: 'org.apache.kafka.metadata.authorizer.StandardAuthorizer has every request of a client checked against the ACLs; empty allows everything. For brokers and gateways alike.',
  },
  'config.providers': {
    scope: 'all',
    update: 'cluster-wide',
    type: 'list',
    default: '',
    doc: 'Names of the [config providers](../security/config-providers.md) that resolve `${provider:path:key}` in other values. Each needs `config.providers.NAME.class`.',
    differs: 'Read at start only. A variable that cannot be resolved stops the start.',
  },
  'connection.failed.authentication.delay.ms': {
    ...AT_START,
    type: 'int',
    default: '100',
    min: 0,
    doc: 'How long a failed login waits for its answer.',
  },
  'connections.max.reauth.ms': {
    ...AT_START,
    type: 'long',
    default: '0',
    doc: 'SASL sessions expire after this time, or when their token does (KIP-368); 0 or less sets no limit.',
  },
  'sasl.allow.cleartext.credentials': {
    ...OURS,
    type: 'boolean',
    default: 'false',
    doc: 'Whether a SASL_PLAINTEXT listener that is not bound to loopback may offer PLAIN and OAUTHBEARER, which send passwords and tokens unencrypted.',
  },
  'sasl.enabled.mechanisms': {
    ...NOT_DYNAMIC,
    type: 'list',
    default: 'GSSAPI',
    doc: 'Of PLAIN, SCRAM-SHA-256, SCRAM-SHA-512 and OAUTHBEARER.',
  },
  'sasl.jaas.config': {
    ...NOT_DYNAMIC,
    type: 'password',
    sensitive: true,
    syntax: parseJaasConfig,
    doc: 'Its user_NAME options are users of PLAIN, beside those who have a SCRAM credential, and those of DIGEST-MD5 at the listener ZOOKEEPER. No login module is loaded.',
  },
  'sasl.oauthbearer.clock.skew.seconds': {
    ...AT_START,
    type: 'int',
    default: '30',
    doc: 'How far the clock of the issuer of tokens may be off. A negative value makes tokens expire that much earlier.',
  },
  'sasl.oauthbearer.expected.audience': {
    ...AT_START,
    type: 'list',
    default: '',
    doc: 'A token has to be for one of these; required for OAUTHBEARER.',
  },
  'sasl.oauthbearer.expected.issuer': {
    ...AT_START,
    type: 'string',
    doc: 'Whose tokens count; required for OAUTHBEARER.',
  },
  'sasl.oauthbearer.jwks.endpoint.refresh.ms': {
    ...AT_START,
    type: 'long',
    default: '3600000',
    min: 1,
    doc: 'How long its keys are kept; they are asked for again, too, when a token names a new one.',
  },
  'sasl.oauthbearer.jwks.endpoint.url': {
    ...AT_START,
    type: 'string',
    doc: 'Where the keys of the issuer are: https:, file:, or http: on loopback; required for OAUTHBEARER.',
  },
  'sasl.oauthbearer.sub.claim.name': {
    ...AT_START,
    type: 'string',
    default: 'sub',
    doc: 'The claim that names the user.',
  },
  'sasl.server.max.receive.size': {
    ...AT_START,
    type: 'int',
    default: '524288',
    min: 0,
    also: -1,
    doc: 'Largest request before authentication; -1 leaves only socket.request.max.bytes.',
  },
  'ssl.cipher.suites': {
    ...NOT_DYNAMIC,
    type: 'list',
    default: '',
    form: { pattern: /^((TLS|SSL)_\w+(,|$))*$/, text: 'a list of standard names such as TLS_AES_256_GCM_SHA384' },
    doc: 'Suites that may be used; empty for those of Node.',
  },
  'ssl.client.auth': {
    ...NOT_DYNAMIC,
    type: 'enum',
    default: 'none',
    values: ['required', 'requested', 'none'],
    doc: 'Whether clients show a certificate. For SASL_SSL it counts only when set for the listener. Services always do.',
  },
  'ssl.enabled.protocols': {
    ...NOT_DYNAMIC,
    type: 'list',
    default: 'TLSv1.2,TLSv1.3',
    doc: 'Versions of TLS for clients; services speak TLSv1.3.',
  },
  'ssl.endpoint.identification.algorithm': {
    ...NOT_DYNAMIC,
    type: 'string',
    default: 'https',
    form: HOSTNAME_VERIFICATION,
    doc: 'https has the name of a peer checked against its certificate; empty does not.',
  },
  'ssl.key.password': {
    ...NOT_DYNAMIC,
    type: 'password',
    sensitive: true,
    doc: 'Password of the private key in a PEM or JKS keystore. For JKS it defaults to ssl.keystore.password.',
  },
  'ssl.keystore.certificate.chain': {
    ...NOT_DYNAMIC,
    type: 'password',
    sensitive: true,
    doc: 'The own certificates as PEM, in place of a file.',
  },
  'ssl.keystore.key': {
    ...NOT_DYNAMIC,
    type: 'password',
    sensitive: true,
    doc: 'The private key as PEM, in place of a file.',
  },
  'ssl.keystore.location': {
    ...NOT_DYNAMIC,
    type: 'string',
    doc: 'A PEM, PKCS#12 or JKS file with the private key and its certificates. It is read again when it changes.',
  },
  'ssl.keystore.password': { ...NOT_DYNAMIC, type: 'password', sensitive: true, doc: 'Of that file.' },
  'ssl.principal.mapping.rules': {
    ...AT_START,
    type: 'string',
    default: 'DEFAULT',
    doc: 'RULE:pattern/replacement/[LU] and DEFAULT, the first that fits: what the subject of a certificate is called.',
  },
  'ssl.truststore.certificates': {
    ...NOT_DYNAMIC,
    type: 'password',
    sensitive: true,
    doc: 'The trusted authorities as PEM, in place of a file.',
  },
  'ssl.truststore.location': {
    ...NOT_DYNAMIC,
    type: 'string',
    doc: 'A PEM, PKCS#12 or JKS file with the certificate authorities of clients and peers. It is read again when it changes.',
  },
  'ssl.truststore.password': { ...NOT_DYNAMIC, type: 'password', sensitive: true, doc: 'Of that file.' },
  'ssl.keystore.type': {
    ...NOT_DYNAMIC,
    type: 'string',
    default: 'JKS',
    doc: 'Format of the keystore file: PEM, PKCS12 or JKS. As in Java, PKCS12 and JKS each accept a file of the other format.',
  },
  'ssl.truststore.type': { ...NOT_DYNAMIC, type: 'string', default: 'JKS', doc: 'The same of the truststore.' },
} as const satisfies KeyTable;
