import { isReachableHost } from '@milena/config';
import { checkIntegerInRange } from '@milena/seed';
import type { KafkaOptions } from '../api/options';
import { HOST } from '../control/json-lines';

/** Leaves the ids of nine brokers below the controller's. */
const FIRST_BROKER_ID_MAX = 90;
const HOST_NAME_OR_ADDRESS = /^([\w.-]+|[\da-f:]*:[\da-f:.]*:[\da-f:.]*)$/i;

/** Where a cluster listens, and what it tells its clients. */
export interface Addresses {
  readonly host: string;
  readonly advertisedHost: string;
  readonly firstBrokerId: number;
}

/** Applies the defaults of the options that name and place the brokers. Throws if one is invalid. */
export function addressesOf(options: KafkaOptions): Addresses {
  const { host = HOST, advertisedHost = isReachableHost(host) ? host : 'localhost', firstBrokerId = 1 } = options;
  checkIntegerInRange('firstBrokerId', firstBrokerId, [0, FIRST_BROKER_ID_MAX]);
  for (const [name, value] of Object.entries({ host, advertisedHost })) {
    if (typeof value !== 'string' || !HOST_NAME_OR_ADDRESS.test(value))
      throw new Error(`${name} must be a host name or an IP address without a port, got ${JSON.stringify(value)}`);
  }
  if (!isReachableHost(advertisedHost))
    throw new Error(`advertisedHost must be an address that clients can connect to, got ${advertisedHost}`);
  return { host, advertisedHost, firstBrokerId };
}
