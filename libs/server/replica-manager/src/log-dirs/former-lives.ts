import type { FormerLives } from '@milena/log-store';
import type { OpenedDirectory } from './broker-directory';

/** No life of the broker is known of which nothing is lost. */
const NONE: FormerLives = { brokerEpoch: undefined, incarnationIds: [] };

/**
 * The lives of a broker of which none of its log directories has lost anything. A directory that is offline may hold replicas
 * of which the controller was not told where they are: then none is.
 */
export function formerLivesOf(directories: readonly OpenedDirectory[], isOneOffline: boolean): FormerLives {
  const [first, ...others] = directories.filter(({ isNew }) => isNew !== true).map(({ logs }) => logs.formerLives);
  if (first === undefined || isOneOffline) return NONE;
  return {
    brokerEpoch: others.every(({ brokerEpoch }) => brokerEpoch === first.brokerEpoch) ? first.brokerEpoch : undefined,
    incarnationIds: first.incarnationIds.filter((id) =>
      others.every(({ incarnationIds }) => incarnationIds.includes(id)),
    ),
  };
}
