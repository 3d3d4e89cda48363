import type { Channel, Connector } from '@milena/platform';
import type { SeededRandom } from '@milena/platform/testing';
import type { World } from '../world';

const DELAYED_SHARE = 0.3;
const DELAY_MS_MAX = 4_000;

/**
 * Connects from the host `outside`, and delivers some requests seconds after they have timed out, as a proxy or the
 * receive buffer of a paused process can. The caller has usually sent other requests by then.
 */
export function delayingConnector({ outside, time }: World, random: SeededRandom): Connector {
  return {
    connect(...target): Channel {
      const channel = outside.connect(...target);
      return {
        unary(...call) {
          if (!random.chance(DELAYED_SHARE)) return channel.unary(...call);
          const [, , { timeoutMs }] = call;
          time.timers.after(timeoutMs + random.below(DELAY_MS_MAX), () => {
            const late = outside.connect(...target);
            void late.unary(...call).then(() => late.close());
          });
          const error = { reason: 'timeout', message: 'the request is delayed' } as const;
          return new Promise((resolve) => time.timers.after(timeoutMs, () => resolve({ ok: false, error })));
        },
        openStream: (...stream) => channel.openStream(...stream),
        get isConnected() {
          return channel.isConnected;
        },
        close: () => channel.close(),
      };
    },
  };
}
