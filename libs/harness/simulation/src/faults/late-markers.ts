import { writeMarkersRpc } from '@milena/cluster-protocol';
import type { ServiceHost } from '@milena/platform';
import type { ProcessIncarnation } from '../machine';
import { withMethods } from '../with-methods';
import type { World } from '../world';

/** Maximum delay of a duplicate: long enough for the producer to be one or two transactions further. */
const LATE_MS_MAX = 400;

/**
 * Wraps a broker's peer listener so that a fraction (`rate`, 0 to 1) of the WriteTxnMarkers requests arrive a second
 * time, late, as happens when the sender times out and retries (KIP-1228).
 */
export function withLateMarkers(
  host: ServiceHost,
  {
    world,
    incarnation,
    rate,
  }: { readonly world: World; readonly incarnation: ProcessIncarnation; readonly rate: number },
): ServiceHost {
  const { random, timers } = incarnation.platform;
  const unary: ServiceHost['unary'] = (method, handler) => {
    if (method !== writeMarkersRpc.method) return host.unary(method, handler);
    host.unary(method, (bytes, context) => {
      const copy = Buffer.from(bytes);
      if (random.below(100) < 100 * rate) {
        timers.after(random.below(LATE_MS_MAX), () => {
          void handler(copy, context).then(({ ok }) => ok && world.mark('the end of a transaction came again, late'));
        });
      }
      return handler(bytes, context);
    });
  };
  return withMethods(host, { unary });
}
