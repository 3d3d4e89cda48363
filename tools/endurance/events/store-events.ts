// Faults of the object store.
import { get, type IncomingMessage } from 'node:http';
import { text } from 'node:stream/consumers';
import type { S3Store } from '../../conformance/harness/tiered-storage/test-store.ts';
import { SLOW_STORE_MS } from '../checks/check-effects.ts';
import { RECOVERY_TIMEOUT_MS, sleepSeconds } from '../wait-for.ts';
import type { Running } from './events.ts';
import { recordEffect } from './observe-effect.ts';

const STORE = { name: 'object store' };

/** Sends an unsigned request, because the brokers may send none during a fault. Returns how it has ended, and when. */
async function probe({ proxy, baseUrl }: S3Store) {
  const since = performance.now();
  const signal = AbortSignal.timeout(RECOVERY_TIMEOUT_MS);
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    get(`${proxy.endpoint}/${new URL(baseUrl).host}/probe`, { agent: false, signal }, resolve).on('error', reject);
  })
    .then(text)
    .then((body) => /<Code>(\w+)/.exec(body)?.[1] ?? body)
    .catch(() => (signal.aborted ? 'pending' : 'disconnected'));
  return { response, ms: Math.round(performance.now() - since) };
}

/** Applies a fault of the proxy, or a high latency, to every request of the brokers. */
export async function storeFault({ cluster, how, seconds }: Running<'store-fault'>) {
  const { proxy } = cluster.store!;
  if (how === 'slow') proxy.latencyMs = SLOW_STORE_MS;
  else proxy.fault = how;
  const probed = probe(cluster.store!);
  const elapsed = sleepSeconds(seconds).then(() => ({ response: 'pending', ms: seconds * 1000 }));
  const outcome = await (how === 'hang' ? Promise.race([probed, elapsed]) : probed);
  recordEffect(cluster, STORE, { of: 'store', how, ...outcome });
  await elapsed;
  proxy.heal();
}

export async function killStore({ cluster }: Running<'kill-store'>) {
  const { server } = cluster.store!;
  await server.kill9();
  recordEffect(cluster, STORE, { of: 'store', how: 'killed', ...(await probe(cluster.store!)) });
  await server.start();
}
