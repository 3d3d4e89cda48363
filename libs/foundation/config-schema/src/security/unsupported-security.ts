import { serverKey } from '../server-config-layers';

/** Names of security settings, of Milena, of Kafka, of ZooKeeper and of the Confluent and Bitnami images. */
const SECURITY_NAME = new RegExp(
  `^(${[
    String.raw`(ssl|tls|sasl|security|authori[sz]er|principal\.builder|delegation\.token|password\.encoder)\.`,
    String.raw`super\.user|allow\.everyone|listener\.security\.|client\.(users|passwords)$`,
    String.raw`(create\.topic|alter\.config)\.policy`,
    String.raw`audit\.log|connections?\.max\.reauth`,
    String.raw`zookeeper\.(ssl|tls|sasl|auth|secure|digest|kerberos|x509|super|set\.acl|protocol|user|password)`,
    String.raw`zookeeper\.(enforce\.auth|(session\.?)?require)`,
  ].join('|')})`,
  'i',
);
/** Variables that Kubernetes sets for a Service with a name such as kafka-ssl. */
const SERVICE_LINK = /\.(service\.(host|port)(\.|$)|port(\.\d+\.|$))/;
/** JVM options in KAFKA_OPTS that configure authentication or TLS. */
const SECURITY_OPTION = /-D(java\.security\.auth\.login\.config|zookeeper\.(ssl|authProvider|\w*[rR]equireClient))/;

const SECURITY = 'org.apache.kafka.common.security';

/**
 * Values, other than a key's default, that require nothing beyond what Milena does anyway. Services never authenticate
 * with SASL, and the listener checks stop a node that this would leave open, so their mechanism does not matter.
 */
const HARMLESS_VALUES: ReadonlyMap<string, readonly string[] | 'any'> = new Map(
  Object.entries<readonly string[] | 'any'>({
    'sasl.mechanism.controller.protocol': 'any',
    'sasl.mechanism.inter.broker.protocol': 'any',
    'sasl.oauthbearer.jwt.validator.class': [`${SECURITY}.oauthbearer.BrokerJwtValidator`],
    'sasl.server.callback.handler.class': [
      `${SECURITY}.plain.internals.PlainServerCallbackHandler`,
      `${SECURITY}.scram.internals.ScramServerCallbackHandler`,
      `${SECURITY}.oauthbearer.OAuthBearerValidatorCallbackHandler`,
      `${SECURITY}.oauthbearer.secured.OAuthBearerValidatorCallbackHandler`,
    ],
    'security.protocol': ['PLAINTEXT'],
    'ssl.allow.dn.changes': ['true'],
    'ssl.allow.san.changes': ['true'],
    'ssl.engine.factory.class': [`${SECURITY}.ssl.DefaultSslEngineFactory`],
    'ssl.keymanager.algorithm': ['PKIX'],
    'ssl.protocol': ['TLS', 'TLSv1.2'],
    'ssl.trustmanager.algorithm': ['SunX509'],
    'zookeeper.protocol': ['PLAINTEXT'],
    'zookeeper.sasl.client': ['false'],
    'zookeeper.sasl.enabled': ['false'],
    'zookeeper.ssl.crl.enable': ['false'],
    'zookeeper.ssl.enabled.protocols': ['TLSv1.2', 'TLSv1.2,TLSv1.3', 'TLSv1.3,TLSv1.2'],
    'zookeeper.ssl.ocsp.enable': ['false'],
    'zookeeper.ssl.protocol': ['TLSv1.2'],
    // A PEM truststore, the only supported type, has no password.
    'zookeeper.ssl.truststore.password': 'any',
  }),
);

/**
 * Why a setting must be rejected: it is about security, and Milena would not apply it. Undefined for any other setting. The
 * message continues a sentence that begins with the key, and never contains the value. Every `listener.name.` key counts as
 * not applied, so the caller first removes those that it applies.
 */
export function unsupportedSecurity(key: string, text: string): string | undefined {
  if (key === 'opts' && SECURITY_OPTION.test(text))
    return 'has JVM security options, which Milena cannot apply; use sasl.jaas.config and the ssl.* keys';
  const name = key.startsWith('listener.name.') ? listenerKeyName(key) : key;
  if (name === undefined || !SECURITY_NAME.test(name) || SERVICE_LINK.test(name)) return undefined;
  const definition = serverKey(name);
  if (definition !== undefined && definition.idle === undefined)
    return name === key ? undefined : 'is a security setting that Milena cannot apply with this prefix';
  const harmless = HARMLESS_VALUES.get(name) ?? [];
  if (harmless === 'any') return undefined;
  const values = [definition?.default ?? [], harmless].flat();
  const written = text.replace(/\s/g, '').toLowerCase();
  if (written === '' || values.some((value) => value.toLowerCase() === written)) return undefined;
  const alternative = values.length === 0 ? '' : ` or set it to ${values.join(' or ')}`;
  return `is a security setting that Milena does not support; remove it${alternative}`;
}

/** Most segments of the name of a listener and a mechanism. It bounds the work for a key that a client sends. */
const PREFIX_SEGMENTS_MAX = 16;

/** The key behind `listener.name.<listener>.[<mechanism>.]`. In a variable, a listener name can have several segments. */
function listenerKeyName(key: string): string | undefined {
  const segments = key.split('.').slice(2);
  const suffixes = segments.slice(0, PREFIX_SEGMENTS_MAX).map((_, index) => segments.slice(index).join('.'));
  return suffixes.find((name) => serverKey(name) !== undefined) ?? suffixes.find((name) => SECURITY_NAME.test(name));
}
