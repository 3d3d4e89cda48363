import type { Channel, Connector } from '@milena/platform';
import type { SeededRandom } from '@milena/platform/testing';
import type { World } from '../world';

const DELAYED_SHARE = 0.3;
const DELAY_MS_MAX = 3_000;

/**
 * Connects from the host `outside`, and delays some requests for seconds after their caller has seen a connection
 * reset, as a proxy or the receive buffer of a paused process can. The caller has usually sent other requests by then.
 */
export function delayingConnector({ outside, time }: World, random: SeededRandom): Connector {
  return {
    refuses: (...probe) => outside.refuses(...probe),
    connect(...target): Channel {
      const channel = outside.connect(...target);
      return {
        unary(...call) {
          if (!random.chance(DELAYED_SHARE)) return channel.unary(...call);
          time.timers.after(random.below(DELAY_MS_MAX), () => {
            const late = outside.connect(...target);
            void late.unary(...call).then(() => late.close());
          });
          return Promise.resolve({ ok: false, error: { reason: 'reset', message: 'the request is delayed' } });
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
