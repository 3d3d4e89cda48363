import { parseJaasConfig } from '../security/jaas-config';
import type { KeyTable } from '../key-definition';

const STATIC_CONFIG = { scope: 'all', update: 'read-only' } as const;
const NOT_DYNAMIC = { ...STATIC_CONFIG, differs: 'Read only at startup; it cannot be updated dynamically.' } as const;
const MILENA_ONLY = { ...STATIC_CONFIG, differs: 'Not a Kafka config.' } as const;

/** Allowed values of an `endpoint.identification.algorithm` config: `https` in any case, or empty. */
export const HOSTNAME_VERIFICATION = { pattern: /^(https)?$/i, text: 'https or empty' } as const;

/**
 * Configs for TLS, authentication and authorization. The `ssl.*`, `sasl.*` and `connections.max.reauth.ms` configs can
 * be set per listener with the prefix `listener.name.<listener>.`.
 */
export const SECURITY_KEYS = {
  'allow.everyone.if.no.acl.found': {
    ...STATIC_CONFIG,
    type: 'boolean',
    default: 'false',
    doc: 'Whether the authorizer allows all principals to access a resource that has no ACL. If false, only super users can access such a resource. A wildcard or prefixed ACL that matches the resource counts as its ACL, whichever principal it names.',
  },
  'super.users': {
    ...STATIC_CONFIG,
    type: 'string',
    default: '',
    doc: 'Semicolon-separated principals that bypass all ACL checks, such as `User:admin;User:ops`. In the ZooKeeper shim they also bypass znode ACLs, after authenticating with a certificate or SASL.',
  },
  'allow.unauthenticated.network.access': {
    ...MILENA_ONLY,
    type: 'boolean',
    default: 'false',
    doc: 'Whether a listener that does not authenticate its clients may bind to an address other than loopback. If false, a node with such a listener fails to start.',
  },
  'audit.log.file': {
    ...MILENA_ONLY,
    type: 'string',
    doc: 'Path of the hash-chained audit log, which records failed authentications, authorization denials and administrative changes. Each node needs its own file, and locks it. If not set, no audit log is written.',
  },
  'audit.log.principal.bytes.per.hour': {
    ...MILENA_ONLY,
    type: 'int',
    default: '4194304',
    min: 65536,
    unit: 'bytes',
    doc: 'Maximum bytes that the administrative changes of one principal may write to audit.log.file on one node, both as a burst and per hour. Further changes fail with THROTTLING_QUOTA_EXCEEDED. The limits for denials and failed authentications are fractions of this value.',
  },
  'inter.service.plaintext': {
    ...MILENA_ONLY,
    type: 'enum',
    default: 'refused',
    values: ['spoken', 'accepted', 'refused'],
    doc: 'Whether nodes still use plaintext with each other on listeners that are configured for TLS. `spoken`: this node connects in plaintext and accepts both. `accepted`: it connects with TLS and accepts both. `refused`: TLS only. To enable TLS in a running cluster, go through the values in this order with one rolling restart each.',
  },
  'authorizer.class.name': {
    ...STATIC_CONFIG,
    type: 'string',
    default: '',
    doc: 'Enables authorization on brokers and gateways, and of Kafka metadata on ZooKeeper shims. With org.apache.kafka.metadata.authorizer.StandardAuthorizer, every client request is checked against the ACLs. kafka.security.authorizer.AclAuthorizer selects the same authorizer, in KRaft mode too. No other class is supported. Empty allows all requests.',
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
    ...STATIC_CONFIG,
    type: 'int',
    default: '100',
    min: 0,
    doc: 'Time in milliseconds for which the node delays its response to a failed SASL authentication, to slow down password guessing.',
  },
  'connections.max.reauth.ms': {
    ...STATIC_CONFIG,
    type: 'long',
    default: '0',
    doc: 'Maximum lifetime of a SASL session in milliseconds, after which the client must re-authenticate or is disconnected (KIP-368). A session also expires when its OAuth token does. 0 or less sets no limit.',
  },
  'sasl.allow.cleartext.credentials': {
    ...MILENA_ONLY,
    type: 'boolean',
    default: 'false',
    doc: 'Whether a SASL_PLAINTEXT listener that is not bound to loopback may offer PLAIN and OAUTHBEARER, which send passwords and tokens unencrypted. If false, a node with such a listener fails to start.',
  },
  'sasl.enabled.mechanisms': {
    ...NOT_DYNAMIC,
    type: 'list',
    default: 'GSSAPI',
    doc: 'Comma-separated SASL mechanisms that clients may authenticate with. Milena supports PLAIN, SCRAM-SHA-256, SCRAM-SHA-512 and OAUTHBEARER. It does not support the default, GSSAPI, so a SASL listener for Kafka clients requires this config.',
  },
  'sasl.jaas.config': {
    ...NOT_DYNAMIC,
    type: 'password',
    sensitive: true,
    syntax: parseJaasConfig,
    doc: 'JAAS configuration whose `user_NAME="PASSWORD"` options define the users for SASL/PLAIN (in addition to users with SCRAM credentials) and for DIGEST-MD5 on the ZOOKEEPER listener. For OAUTHBEARER, its `ssl.*` options configure TLS to the JWKS endpoint. Milena reads the options but does not load the login module class.',
  },
  'sasl.oauthbearer.allow.unverified.audience': {
    ...STATIC_CONFIG,
    type: 'boolean',
    default: 'false',
    doc: 'Whether `sasl.oauthbearer.expected.audience` may be empty. The node then accepts OAuth tokens with any `aud` claim or none, including those that the issuer made for other services.',
  },
  'sasl.oauthbearer.clock.skew.seconds': {
    ...STATIC_CONFIG,
    type: 'int',
    default: '30',
    doc: "Tolerated difference in seconds between the clocks of the OAuth token issuer and this node when a token's validity period is checked. A negative value makes tokens expire that much earlier.",
  },
  'sasl.oauthbearer.expected.audience': {
    ...STATIC_CONFIG,
    type: 'list',
    default: '',
    doc: 'Comma-separated audiences, of which the `aud` claim of an OAuth token must contain at least one. Required for OAUTHBEARER, unless `sasl.oauthbearer.allow.unverified.audience` is true.',
  },
  'sasl.oauthbearer.expected.issuer': {
    ...STATIC_CONFIG,
    type: 'string',
    doc: 'Issuer that the `iss` claim of an OAuth token must match exactly. Required for OAUTHBEARER.',
  },
  'sasl.oauthbearer.jwks.endpoint.refresh.ms': {
    ...STATIC_CONFIG,
    type: 'long',
    default: '3600000',
    min: 1,
    doc: "Time in milliseconds for which the node caches the OAuth issuer's signing keys (JWKS). It also fetches them again when a token refers to an unknown key, at most every 5 seconds.",
  },
  'sasl.oauthbearer.jwks.endpoint.url': {
    ...STATIC_CONFIG,
    type: 'string',
    doc: "URL of the OAuth issuer's JSON Web Key Set (JWKS), used to verify token signatures. Must be https:, file:, or http: with a loopback host. Required for OAUTHBEARER.",
  },
  'sasl.oauthbearer.sub.claim.name': {
    ...STATIC_CONFIG,
    type: 'string',
    default: 'sub',
    doc: 'Name of the OAuth token (JWT) claim whose value becomes the user name of the principal.',
  },
  'sasl.server.max.receive.size': {
    ...STATIC_CONFIG,
    type: 'int',
    default: '524288',
    min: 0,
    also: -1,
    doc: 'Maximum size in bytes of a request that a client may send before SASL authentication has completed. With -1, only socket.request.max.bytes applies.',
  },
  'ssl.cipher.suites': {
    ...NOT_DYNAMIC,
    type: 'list',
    default: '',
    form: { pattern: /^((TLS|SSL)_\w+(,|$))*$/, text: 'a list of standard names such as TLS_AES_256_GCM_SHA384' },
    doc: 'Comma-separated TLS cipher suites to enable, by their standard names such as TLS_AES_256_GCM_SHA384. Empty enables the default suites of Node.js.',
  },
  'ssl.client.auth': {
    ...NOT_DYNAMIC,
    type: 'enum',
    default: 'none',
    values: ['required', 'requested', 'none'],
    doc: 'Whether clients must present a TLS certificate (mutual TLS): `required`, `requested` (optional) or `none`. On a SASL_SSL listener it applies only if set with the prefix `listener.name.<listener>.`. Nodes always present certificates to each other.',
  },
  'ssl.enabled.protocols': {
    ...NOT_DYNAMIC,
    type: 'list',
    default: 'TLSv1.2,TLSv1.3',
    doc: 'Comma-separated TLS versions that clients may use. Connections between nodes always use TLSv1.3.',
  },
  'ssl.endpoint.identification.algorithm': {
    ...NOT_DYNAMIC,
    type: 'string',
    default: 'https',
    form: HOSTNAME_VERIFICATION,
    doc: 'Controls host name verification when this node connects to another node with TLS. `https` checks that the certificate of the other node matches its host name; empty disables the check.',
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
    doc: "This node's TLS certificate chain as PEM text. Use it with ssl.keystore.key instead of a keystore file.",
  },
  'ssl.keystore.key': {
    ...NOT_DYNAMIC,
    type: 'password',
    sensitive: true,
    doc: "This node's TLS private key as PEM text. Use it with ssl.keystore.certificate.chain instead of a keystore file.",
  },
  'ssl.keystore.location': {
    ...NOT_DYNAMIC,
    type: 'string',
    doc: "Path of the keystore file (PEM, PKCS#12 or JKS) that holds this node's TLS private key and certificate chain. The node reloads the file when it changes.",
  },
  'ssl.keystore.password': {
    ...NOT_DYNAMIC,
    type: 'password',
    sensitive: true,
    doc: 'Password of the keystore file (ssl.keystore.location).',
  },
  'ssl.principal.mapping.rules': {
    ...STATIC_CONFIG,
    type: 'string',
    default: 'DEFAULT',
    doc: 'Rules that map the distinguished name of a TLS client certificate to a principal name. Each rule is `RULE:pattern/replacement/[LU]` or `DEFAULT` (the full distinguished name), and the first matching rule applies.',
  },
  'ssl.truststore.certificates': {
    ...NOT_DYNAMIC,
    type: 'password',
    sensitive: true,
    doc: 'Certificates of the trusted certificate authorities (CAs) as PEM text, instead of a truststore file.',
  },
  'ssl.truststore.location': {
    ...NOT_DYNAMIC,
    type: 'string',
    doc: 'Path of the truststore file (PEM, PKCS#12 or JKS) with the certificate authorities (CAs) that verify the certificates of clients and other nodes. The node reloads the file when it changes.',
  },
  'ssl.truststore.password': {
    ...NOT_DYNAMIC,
    type: 'password',
    sensitive: true,
    doc: 'Password of the truststore file (ssl.truststore.location).',
  },
  'ssl.keystore.type': {
    ...NOT_DYNAMIC,
    type: 'string',
    default: 'JKS',
    doc: 'Format of the keystore file: PEM, PKCS12 or JKS. As in Java, PKCS12 and JKS each accept a file of the other format.',
  },
  'ssl.truststore.type': {
    ...NOT_DYNAMIC,
    type: 'string',
    default: 'JKS',
    doc: 'Format of the truststore file: PEM, PKCS12 or JKS. As in Java, PKCS12 and JKS each accept a file of the other format.',
  },
} as const satisfies KeyTable;
