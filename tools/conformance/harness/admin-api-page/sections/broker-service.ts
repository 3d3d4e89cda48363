import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { until } from '../../process.ts';
import { balanceEnded } from '../balance-ended.ts';
import type { BeforeHooks, AfterHooks } from '../run-section.ts';

export const before: BeforeHooks = {
  // A broker finds the stray directories of earlier runs when it starts.
  async ListStrayDirectories({ cluster, call }) {
    const { logDirectories } = await call('BrokerService/ListLogDirectories', { parent: 'brokers/4' });
    await cluster.terminate('broker', 4, 60_000);
    mkdirSync(join(logDirectories![0]!.path!, 'orders-0.5f0c1e7a9b3d4c2e8a6f1b0d7c9e3a42-stray'));
    cluster.restart('broker', 4);
    await cluster.isReady('broker', 4, 90_000);
  },
  // UnregisterBroker is for a broker that has stopped, so broker 4 is stopped for it and started again afterwards.
  async UnregisterBroker({ cluster }) {
    await cluster.terminate('broker', 4, 60_000);
  },
};

export const after: AfterHooks = {
  async RecommissionBroker(page) {
    await balanceEnded(page);
    // If the decommission had completed, the broker has to register again.
    await until('broker 4 to be active', 90_000, async () => {
      const { broker } = await page
        .call('BrokerService/GetBroker', { name: 'brokers/4' })
        .catch(() => ({ broker: undefined }));
      return broker?.state === 'STATE_ACTIVE';
    });
  },
  async UnregisterBroker({ cluster }) {
    cluster.restart('broker', 4);
    await cluster.isReady('broker', 4, 90_000);
  },
};
