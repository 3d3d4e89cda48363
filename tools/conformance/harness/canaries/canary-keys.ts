/** The prefix of every canary secret. */
export const MARK = 'canary-7f3e9a';

const ofStores = ['ssl.key.password', 'ssl.keystore.password', 'ssl.truststore.password', 'ssl.keystore.key'];
const ofListeners = ['plaintext', 'controller', 'internal'].flatMap((listener) =>
  [...ofStores, 'plain.sasl.jaas.config'].map((key) => `listener.name.${listener}.${key}`),
);
const keys = [
  ...ofStores,
  ...ofListeners,
  'sasl.jaas.config',
  'zookeeper.digest.credentials',
  'zookeeper.ssl.keystore.password',
];

function inForm(key: string, secret: string) {
  if (key.endsWith('jaas.config')) return `PlainLoginModule required user_bob="${secret}";`;
  return key.endsWith('digest.credentials') ? `broker:${secret}` : secret;
}

/** Every secret config key that a server accepts at startup, with a canary value in the required format. */
export const canaryKeys = new Map(keys.map((key, index) => [key, inForm(key, `${MARK}-${index}`)]));
