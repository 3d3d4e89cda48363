import type { MetadataImage, MoveLimits } from '@milena/metadata';
import type { ControllerDefaults } from '../controller-defaults';

/** The strictest limits that were requested for the decommissions in progress; undefined if there is no decommission. */
export function decommissionLimits(image: MetadataImage, defaults: ControllerDefaults): MoveLimits | undefined {
  const leaving = image.brokerModes().filter(({ mode }) => mode === 'DECOMMISSIONING');
  if (leaving.length === 0) return undefined;
  const strictest = (limit: keyof MoveLimits, otherwise: number): number => {
    const requested = leaving.map((state) => state[limit]).filter((value) => value > 0);
    return requested.length === 0 ? otherwise : Math.min(...requested);
  };
  return {
    concurrentMovesMax: strictest('concurrentMovesMax', defaults.concurrentMovesMax),
    throttleBytesPerSecond: strictest('throttleBytesPerSecond', 0),
  };
}
