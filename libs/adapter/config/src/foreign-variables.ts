import { unsupportedSecurity } from '@milena/config-schema';
import { keyOfVariable } from './environment-entries';

const DEPLOYMENT_KEY =
  /^(process\.roles|(node|broker)\.id|(metadata\.)?log\.dirs?|(zookeeper|ssl|authorizer|audit|controller\.quorum)\..*|.*listener.*)$/;

/** Whether a config key is about a node's identity, listeners, directories or security, which a development cluster sets. */
export function isDeploymentKey(key: string): boolean {
  return DEPLOYMENT_KEY.test(key);
}

/**
 * Removes the `KAFKA_*` variables that a development cluster must not apply. A developer's shell has such variables for
 * an application, as in `KAFKA_SASL_USERNAME`, or for a container of Kafka.
 */
export function withoutForeignVariables(
  environment: Readonly<Record<string, string | undefined>>,
): Record<string, string | undefined> {
  const isForeign = (key: string, text = '') =>
    isDeploymentKey(key) || key.startsWith('sasl.') || unsupportedSecurity(key, text) !== undefined;
  return Object.fromEntries(
    Object.entries(environment).filter(
      ([name, text]) => !name.startsWith('KAFKA_') || !isForeign(keyOfVariable(name), text),
    ),
  );
}
