import type { KafkajsConfig } from '../api/kafka';
import type { ClientConfigs } from '../control/json-lines';

/** Implements `kafka.clientConfig`. */
export function clientConfigOf({ clientConfig, userConfigs }: ClientConfigs, user?: string): Record<string, string> {
  if (user === undefined) return { ...clientConfig };
  if (Object.hasOwn(userConfigs, user)) return { ...userConfigs[user] };
  throw new Error(`there is no user ${user}; the option users has ${Object.keys(userConfigs).join(', ') || 'none'}`);
}

/** Converts librdkafka's properties to the options of kafkajs. */
export function kafkajsConfigOf(properties: Readonly<Record<string, string>>): KafkajsConfig {
  const { 'ssl.ca.pem': ca, 'ssl.certificate.pem': cert, 'ssl.key.pem': key } = properties;
  const { 'sasl.mechanisms': mechanism, 'sasl.username': username, 'sasl.password': password } = properties;
  return {
    brokers: properties['bootstrap.servers']?.split(','),
    ...(ca !== undefined && { ssl: { ca, ...(cert !== undefined && { cert, key }) } }),
    ...(mechanism !== undefined && { sasl: { mechanism: mechanism.toLowerCase(), username, password } }),
  } as KafkajsConfig;
}
