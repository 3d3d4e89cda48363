// Checks all the time that every broker enforces the ACLs (CVE-2024-27309).
import { setTimeout as delay } from 'node:timers/promises';
import { expect } from '../process.ts';
import { kafkaConnection } from '../request-costs/kafka-connection.ts';
import { metadataRequest, protocol } from './kafka-calls.ts';

const TOPIC_AUTHORIZATION_FAILED = 29;
const INTERVAL_MS = 100;

/** The user is in `sasl.jaas.config`, so that it can authenticate at a broker that has no metadata yet. */
export const DENIED_USER_JAAS =
  'org.apache.kafka.common.security.plain.PlainLoginModule required user_mallory="secret";';

/**
 * Requests the metadata of `topic` from each SASL listener in `addresses`, as a user who has no access to it. `stop()`
 * returns the number of denied requests, and throws if any request was not denied.
 */
export function startDeniedUser(addresses: readonly string[], topic: string) {
  const denials = new Map(addresses.map((address) => [address, 0]));
  const allowed: string[] = [];
  let isRunning = true;

  async function probe(address: string, { call }: Awaited<ReturnType<typeof kafkaConnection>>) {
    await call(protocol.saslHandshake, { mechanism: 'PLAIN' });
    await call(protocol.saslAuthenticate, { authBytes: Buffer.from('\0mallory\0secret') });
    while (isRunning) {
      const { errorCode } = (await call(protocol.metadata, metadataRequest([topic]))).topics[0]!;
      if (errorCode === TOPIC_AUTHORIZATION_FAILED) denials.set(address, denials.get(address)! + 1);
      else allowed.push(`error code ${errorCode} from ${address} at ${new Date().toISOString()}`);
      await delay(INTERVAL_MS);
    }
  }

  async function keepProbing(address: string) {
    while (isRunning) {
      // Connections fail while the broker restarts.
      await kafkaConnection(address)
        .then((connection) => probe(address, connection).finally(connection.close))
        .catch(() => delay(INTERVAL_MS));
    }
  }

  for (const address of addresses) void keepProbing(address);
  return {
    stop() {
      isRunning = false;
      expect(allowed.length === 0, `${allowed.length} requests were not denied, first: ${allowed[0]}`);
      for (const [address, count] of denials) expect(count > 0, `the denied user never reached ${address}`);
      return [...denials.values()].reduce((sum, count) => sum + count);
    },
    kill: () => (isRunning = false),
  };
}
