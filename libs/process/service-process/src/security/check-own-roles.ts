import type { NodeConfig } from '@milena/config';
import { PROCESS_ROLES, shellWord } from '@milena/model';
import { roleUri } from '@milena/security';

/** The listener whose keystore a node uses to call other services; undefined if services do not use TLS. */
export function callingListener({ serviceListeners, security }: NodeConfig): string | undefined {
  return serviceListeners.find((name) => security(name).hasTls);
}

/**
 * Throws if the certificate of a controller or inter-broker listener, given by its URIs, lacks a required role. The
 * certificate that the node presents as a client needs every role in `process.roles`. Any other certificate needs the
 * role that callers expect on its listener.
 */
export function checkOwnRoles(config: NodeConfig, listener: string, uris: readonly string[]): void {
  const own = PROCESS_ROLES.filter((role) => config.roles[role]);
  const served = listener === config.listeners.controller?.name ? 'controller' : 'broker';
  const needed = listener === callingListener(config) ? own : ([served] as const);
  const missing = needed.filter((role) => !uris.includes(roleUri(role)));
  if (missing.length === 0) return;
  const keystore = config.security(listener).keys().text('ssl.keystore.location') || 'the configuration';
  const lacks = missing.map((role) => `the ${role} role (subject alternative name URI:${roleUri(role)})`).join(' and ');
  const options = own.map((role) => `--role ${shellWord(role)}`).join(' ');
  throw new Error(
    `the certificate in ${keystore} lacks ${lacks}; issue one with: milena certificate <directory> <name> ${options} --host <host> --force`,
  );
}
