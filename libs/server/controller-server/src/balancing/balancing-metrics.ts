import { isBalanceActive, isCordoned, type MetadataImage } from '@milena/metadata';
import type { Meter } from '@milena/platform';

/** Registers the metrics of balances and broker modes. Every controller reads them from its committed image. */
export function registerBalancingMetrics(meter: Meter, committed: () => MetadataImage): void {
  const gauge = (name: string, help: string, read: (image: MetadataImage) => number): void =>
    meter.gauge(`milena_controller_${name}`, help, () => read(committed()));
  const inMode = (wanted: string) => (image: MetadataImage) =>
    image.brokerModes().filter(({ mode }) => mode === wanted).length;
  gauge('balance_pending_moves', 'Moves of the balance that have not started.', (image) => image.pendingMoves.size);
  gauge('balance_moves_in_flight', 'Moves of the balance that are in flight.', (image) => image.startedMoves.size);
  gauge('balance_stalled', '1 if a balance or a decommission cannot make progress, else 0.', (image) =>
    Number(isStalled(image)),
  );
  gauge('brokers_in_maintenance', 'Brokers in maintenance mode.', inMode('MAINTENANCE'));
  gauge('brokers_decommissioning', 'Brokers that are being decommissioned.', inMode('DECOMMISSIONING'));
  gauge(
    'brokers_cordoned',
    'Registered brokers that get no new replicas.',
    (image) => image.brokers().filter(({ id }) => isCordoned(image, id)).length,
  );
}

function isStalled(image: MetadataImage): boolean {
  const { balance } = image;
  if (isBalanceActive(balance)) return balance.state === 'RUNNING' && balance.detail !== '';
  return image.brokerModes().some(({ stall }) => stall !== '');
}
