import type { MetadataImage, MoveLimits } from '@milena/metadata';
import { failure, type Result } from '@milena/model';
import { isStoredInZookeeper } from '../cluster/feature-levels';

/** Upper bound of the moves in flight, including those that wait, because the changes to all of them form one batch. */
export const CONCURRENT_MOVES_MAX = 1_000;

/** UNSUPPORTED_VERSION if the cluster cannot store broker modes and balances; undefined if it can. */
export function unsupportedError(image: MetadataImage): Result<never> | undefined {
  if (!isStoredInZookeeper(image)) return undefined;
  const when =
    image.zkMigration.state === 'MIGRATION'
      ? 'until the migration from ZooKeeper is finalized'
      : 'in ZooKeeper mode; move replicas with `milena topic reassign`';
  return failure('UNSUPPORTED_VERSION', `balancing, maintenance mode and decommissioning are not available ${when}`);
}

/** INVALID_REQUEST if a limit is out of range; undefined otherwise. */
export function limitsError({ concurrentMovesMax, throttleBytesPerSecond }: MoveLimits): Result<never> | undefined {
  if (concurrentMovesMax < 0 || concurrentMovesMax > CONCURRENT_MOVES_MAX) {
    const range = `from 1 to ${CONCURRENT_MOVES_MAX}, or 0 for the default`;
    return failure('INVALID_REQUEST', `the number of concurrent moves must be ${range}, not ${concurrentMovesMax}`);
  }
  if (throttleBytesPerSecond >= 0) return undefined;
  return failure('INVALID_REQUEST', `the throttle must not be negative, but is ${throttleBytesPerSecond}`);
}
