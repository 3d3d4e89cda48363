import { interBrokerListener, type BrokerRegistration } from '@milena/metadata';
import type { Connector, Timers } from '@milena/platform';
import { CONTROLLER_LIMITS } from './controller-server-options';

/** Options for probing whether a broker's process has died. */
export interface ProbeOptions {
  readonly broker: BrokerRegistration;
  /** Name of the inter-broker listener. */
  readonly listenerName: string;
  /** Maximum number of probes. One refused connection proves that the process is dead. */
  readonly probes: number;
  readonly connector: Connector;
  readonly timers: Timers;
}

/** Whether the broker's inter-broker port refuses connections. A timeout or an unknown listener does not count. */
export async function isConnectionRefused({
  broker,
  listenerName,
  probes,
  connector,
  timers,
}: ProbeOptions): Promise<boolean> {
  const listener = interBrokerListener(broker, listenerName);
  if (listener === undefined) return false;
  const { host, port } = listener;
  for (let probe = 1; ; probe++) {
    if (await connector.refuses({ host, port }, CONTROLLER_LIMITS.lostBrokerProbeTimeoutMs)) return true;
    if (probe >= probes) return false;
    await new Promise<void>((resolve) => timers.after(CONTROLLER_LIMITS.lostBrokerProbeGapMs, resolve));
  }
}
