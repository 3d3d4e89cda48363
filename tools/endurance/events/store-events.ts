// Faults of the object store.
import { sleepSeconds } from '../wait-for.ts';
import type { Running } from './events.ts';

const SLOW_LATENCY_MS = 2_000;

/** Applies a fault of the proxy, or a high latency, to every request of the brokers. */
export async function storeFault({ cluster, how, seconds }: Running<'store-fault'>) {
  const { proxy } = cluster.store!;
  if (how === 'slow') proxy.latencyMs = SLOW_LATENCY_MS;
  else proxy.fault = how;
  await sleepSeconds(seconds);
  proxy.heal();
}

export async function killStore({ cluster }: Running<'kill-store'>) {
  await cluster.store!.server.kill9();
  await cluster.store!.server.start();
}
