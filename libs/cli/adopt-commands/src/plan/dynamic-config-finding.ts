import {
  topicKey,
  validateBrokerConfig,
  validateClientMetricsConfig,
  validateGroupConfig,
  validateTopicConfig,
  mayBeSecret,
  serverKey,
  type ServerConfig,
} from '@milena/config-schema';
import type { ConfigRecord } from '@milena/metadata';
import { blocker, note, type Finding } from '../finding';

/** Broker configs whose loss could delete records, acknowledge them too early, or change who may connect. */
const ESSENTIAL_BROKER_KEY =
  /(^|\.)(ssl|sasl|listeners|principal|security)(\.|$)|^(log\.(retention|cleanup|flush|cleaner\.(min|delete))|min\.insync|unclean)/;

/** Why a dynamic config is left out; undefined if it is adopted. `server` has the bounds of group configs. */
export function dynamicConfigFinding(
  { resourceType, resourceName, name, value = '' }: ConfigRecord,
  server: ServerConfig | undefined,
): Finding | undefined {
  const entries = [[name, value] as const];
  const subject = `${resourceType.toLowerCase()} ${resourceName || '<default>'}`;
  const leftOut = note(`${subject}: the config ${name} is not supported with its value and is left out`);
  switch (resourceType) {
    case 'TOPIC': {
      if (name === 'remote.storage.enable' && value.trim().toLowerCase() === 'true')
        return blocker(
          `${subject} uses tiered storage, and Milena cannot read the objects of Kafka's plugin; copy the topic to one that is not tiered, and delete it`,
        );
      if (topicKey(name) === undefined) return leftOut;
      const valid = validateTopicConfig(entries);
      return valid.ok ? undefined : blocker(`${subject}: ${valid.error.message}; change the config in Kafka`);
    }
    case 'BROKER': {
      // Kafka encrypts secret values in ZooKeeper, and an unknown key may hold a plugin's password.
      const isUsable = !mayBeSecret(name) && validateBrokerConfig(entries, resourceName === '' ? 'all' : 'one').ok;
      if (isUsable) return undefined;
      if (!ESSENTIAL_BROKER_KEY.test(name)) return leftOut;
      const place = serverKey(name) === undefined ? 'if Milena supports it, ' : '';
      return blocker(
        `${subject}: ${name} cannot be a dynamic config; delete it with kafka-configs.sh and ${place}set it in the configuration file`,
      );
    }
    case 'GROUP':
      return server === undefined || validateGroupConfig(entries, server).ok ? undefined : leftOut;
    case 'CLIENT_METRICS':
      return validateClientMetricsConfig(entries).ok ? undefined : leftOut;
  }
}
