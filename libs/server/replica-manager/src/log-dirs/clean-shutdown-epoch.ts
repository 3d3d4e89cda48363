import type { OpenedDirectory } from './broker-directory';

/**
 * Returns the broker epoch at which all log directories were shut down cleanly (KIP-966). Returns undefined if a
 * directory is offline, because it may hold replicas whose assignment was never reported to the controller.
 */
export function cleanShutdownEpochOf(
  directories: readonly OpenedDirectory[],
  isOneOffline: boolean,
): number | undefined {
  const [first, ...others] = directories
    .filter(({ isNew }) => isNew !== true)
    .map(({ logs }) => logs.cleanShutdownEpoch);
  return isOneOffline || others.some((epoch) => epoch !== first) ? undefined : first;
}
