import type { MirrorLinkSettings } from '@milena/metadata';
import { ENCRYPTED_SECRET_PREFIX, linkSecrets } from '@milena/mirror';
import type { Failure } from '@milena/model';
import { errorOf } from '../decision';

/** Every change of a link writes all its settings. The limit leaves space for the CA bundle of an operating system. */
const SETTINGS_BYTES_MAX = 1024 * 1024;

/** Checks what brokers and the metadata log rely on. The error is INVALID_REQUEST, and never contains a secret. */
export function linkSettingsError(settings: MirrorLinkSettings): Failure | undefined {
  const { connection, rateLimitBytesPerSecond, startTimestampMs, replicationFactor } = settings;
  const invalid = (reason: string): Failure => errorOf('INVALID_REQUEST', `invalid mirror link: ${reason}`);
  if (connection.bootstrapServers.length === 0) return invalid('it has no bootstrap server');
  if (connection.bootstrapServers.some(({ host, port }) => host === '' || port < 1 || port > 65_535))
    return invalid('a bootstrap server has no host, or a port outside 1 to 65535');
  if (linkSecrets(connection).some((secret) => secret !== '' && !secret.startsWith(ENCRYPTED_SECRET_PREFIX)))
    return invalid('its secrets are not encrypted; upgrade all nodes, and pass --source-config again');
  if (Math.min(rateLimitBytesPerSecond, startTimestampMs, replicationFactor) < 0)
    return invalid('its rate limit, start time and replication factor must not be negative');
  if (Buffer.byteLength(JSON.stringify(settings)) > SETTINGS_BYTES_MAX)
    return invalid(`its certificates and selectors exceed ${SETTINGS_BYTES_MAX} bytes`);
  return undefined;
}
