import { loadConfig } from './load-config';

const NODE = {
  KAFKA_PROCESS_ROLES: 'broker',
  KAFKA_NODE_ID: '1',
  KAFKA_CONTROLLER_LISTENER_NAMES: 'CONTROLLER',
  KAFKA_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS: 'localhost:9093',
};
const SECURITY = 'org.apache.kafka.common.security';

/** Loads `NAME=value` settings as `KAFKA_NAME` variables, where unknown keys otherwise only cause a warning. */
function load(...settings: readonly string[]) {
  const variables = settings.map((setting) => `KAFKA_${setting}`.split(/=(.*)/, 2) as [string, string]);
  return loadConfig({ environment: { ...NODE, ...Object.fromEntries(variables) }, hostname: 'h' });
}

describe('an unsupported security setting', () => {
  it.each([
    'PRINCIPAL_BUILDER_CLASS=com.example.Builder',
    'CREATE_TOPIC_POLICY_CLASS_NAME=com.example.Policy',
    'ALTER_CONFIG_POLICY_CLASS_NAME=com.example.Policy',
    'SASL_SERVER_CALLBACK_HANDLER_CLASS=com.example.Ldap',
    'SASL_OAUTHBEARER_JWT_VALIDATOR_CLASS=com.example.Validator',
    'SASL_KERBEROS_SERVICE_NAME=kafka',
    'SECURITY_PROVIDERS=com.example.Fips',
    'SSL_ENGINE_FACTORY_CLASS=com.example.Fips',
    'DELEGATION_TOKEN_SECRET_KEY=s3cret',
    'DELEGATION_TOKEN_MASTER_KEY=s3cret',
    'PASSWORD_ENCODER_SECRET=s3cret',
    'ZOOKEEPER_SSL_CRL_ENABLE=true',
    'ZOOKEEPER_SSL_ENABLED_PROTOCOLS=TLSv1.3',
    'ZOOKEEPER_SASL_CLIENT=true',
    'ZOOKEEPER_REQUIRE_CLIENT_AUTH_SCHEME=sasl',
    'SSL_CLIENT_AUTHENTICATION=required',
    'SSL_KEYSTORE_FILENAME=kafka.jks',
    'TLS_CLIENT_AUTH=required',
    'AUTHORIZER_CLASS=StandardAuthorizer',
    'OPTS=-Xmx1G -Djava.security.auth.login.config=/etc/kafka/jaas.conf',
    'LISTENER_NAME_PLAINTEXT_PRINCIPAL_BUILDER_CLASS=com.example.Builder',
    'LISTENER_NAME_PLAINTEXT_SUPER_USERS=User:admin',
    'LISTENER_NAME_PLAINTEXT_SSL_CLIENT_AUTHENTICATION=required',
    'LISTENER_NAME_PLAINTEXT_PLAIN_SSL_CLIENT_AUTH=required',
    'LISTENER_NAME_PLAINTEXT_PLAIN_SASL_OAUTHBEARER_SUB_CLAIM_NAME=email',
    'LISTENER_NAME_SSL_CLIENT_AUTH=required',
    'LISTENER_NAME_MISSPELT_SSL_CLIENT_AUTH=required',
    'AUDIT_LOG_PATH=/var/log/audit',
    'LISTENER_NAME_PLAINTEXT_AUDIT_LOG_FILE=/var/log/audit',
    'CONNECTIONS_MAX_REAUTH=60000',
    'LISTENER_NAME_PLAINTEXT_CONNECTIONS_MAX_REAUTH=60000',
    'SSL_CIPHER_SUITES=HIGH:!aNULL',
    'SSL_ENDPOINT_IDENTIFICATION_ALGORITHM=true',
  ])('fails startup: %s', (setting) => {
    const loaded = load(setting);
    expect(loaded).toEqual({ ok: false, problems: [expect.stringContaining(`KAFKA_${setting.split('=')[0]}: `)] });
    expect(JSON.stringify(loaded)).not.toContain('s3cret');
  });

  it('fails startup even if another listener has a supported value', () => {
    const loaded = load(
      'LISTENER_NAME_INTERNAL_PLAIN_SASL_SERVER_CALLBACK_HANDLER_CLASS=com.example.Ldap',
      `LISTENER_NAME_PLAINTEXT_PLAIN_SASL_SERVER_CALLBACK_HANDLER_CLASS=${SECURITY}.plain.internals.PlainServerCallbackHandler`,
    );
    expect(loaded).toEqual({ ok: false, problems: [expect.stringContaining('listener.name.internal.plain.sasl')] });
  });

  it.each([
    `PRINCIPAL_BUILDER_CLASS=${SECURITY}.authenticator.DefaultKafkaPrincipalBuilder`,
    `LISTENER_NAME_PLAINTEXT_OAUTHBEARER_SASL_SERVER_CALLBACK_HANDLER_CLASS=${SECURITY}.oauthbearer.OAuthBearerValidatorCallbackHandler`,
    'CREATE_TOPIC_POLICY_CLASS_NAME=',
    'SASL_MECHANISM_INTER_BROKER_PROTOCOL=PLAIN',
    'SSL_PROTOCOL=TLS',
    'ZOOKEEPER_SSL_OCSP_ENABLE=FALSE',
    'ZOOKEEPER_SASL_ENABLED=false',
    'OPTS=-Xmx1G -Djava.security.egd=file:/dev/urandom',
    'SSL_SERVICE_HOST=10.0.0.1',
    'AUDIT_LOG_SERVICE_HOST=10.0.0.1',
    'AUDIT_LOG_PORT=tcp://10.0.0.1:80',
    'LISTENER_NAME_PLAINTEXT_PLAIN_CONNECTIONS_MAX_REAUTH_MS=60000',
    'SSL_PORT_9093_TCP_ADDR=10.0.0.1',
    'LISTENER_NAME_SSL_NUM_NETWORK_THREADS=3',
  ])('is accepted if it changes nothing: %s', (setting) => expect(load(setting)).toMatchObject({ ok: true }));

  it('is not reported for the underscore in the listener name SASL_SSL', () => {
    const loaded = load('LISTENER_NAME_SASL_SSL_SSL_CLIENT_AUTH=required');
    expect(loaded.ok && loaded.config.security('SASL_SSL').clientAuth).toBe('required');
  });
});
