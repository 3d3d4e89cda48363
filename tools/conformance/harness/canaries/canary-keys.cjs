/** What every canary begins with. */
const MARK = 'canary-7f3e9a';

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

function inForm(key, secret) {
  if (key.endsWith('jaas.config')) return `PlainLoginModule required user_bob="${secret}";`;
  return key.endsWith('digest.credentials') ? `broker:${secret}` : secret;
}

/** Every key with a secret that a server starts with, and a canary in the form it wants. */
const canaryKeys = new Map(keys.map((key, index) => [key, inForm(key, `${MARK}-${index}`)]));

module.exports = { canaryKeys, MARK };
