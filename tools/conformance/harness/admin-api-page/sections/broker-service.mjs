import { until } from '../../process.mjs';
import { balanceEnded } from '../balance-ended.mjs';

// UnregisterBroker is for a broker that has stopped, so broker 4 is stopped for it and started again afterwards.
export const before = {
  async UnregisterBroker({ cluster }) {
    cluster.signal('broker', 4, 'SIGTERM');
    await cluster.exited('broker', 4, 60_000);
  },
};

export const after = {
  async RecommissionBroker(page) {
    await balanceEnded(page);
    // If the decommission had completed, the broker has to register again.
    await until('broker 4 to be active', 90_000, async () => {
      const { broker } = await page.call('BrokerService/GetBroker', { name: 'brokers/4' }).catch(() => ({}));
      return broker?.state === 'STATE_ACTIVE';
    });
  },
  async UnregisterBroker({ cluster }) {
    cluster.restart('broker', 4);
    await cluster.isReady('broker', 4, 90_000);
  },
};
