import type { IntactIncarnations } from '@milena/log-store';
import type { OpenedDirectory } from './broker-directory';

/** No previous incarnation is known to have all its writes intact. */
const NONE: IntactIncarnations = { brokerEpoch: undefined, incarnationIds: [] };

/**
 * Returns the broker's previous incarnations whose writes are intact in all its log directories. Returns none if a
 * directory is offline, because it may hold replicas whose assignment was never reported to the controller.
 */
export function intactIncarnationsOf(
  directories: readonly OpenedDirectory[],
  isOneOffline: boolean,
): IntactIncarnations {
  const [first, ...others] = directories
    .filter(({ isNew }) => isNew !== true)
    .map(({ logs }) => logs.intactIncarnations);
  if (first === undefined || isOneOffline) return NONE;
  return {
    brokerEpoch: others.every(({ brokerEpoch }) => brokerEpoch === first.brokerEpoch) ? first.brokerEpoch : undefined,
    incarnationIds: first.incarnationIds.filter((id) =>
      others.every(({ incarnationIds }) => incarnationIds.includes(id)),
    ),
  };
}
