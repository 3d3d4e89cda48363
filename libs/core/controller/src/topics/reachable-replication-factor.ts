import type { MetadataImage } from '@milena/metadata';
import type { ControllerDefaults } from '../controller-defaults';
import { placementBrokers } from './placement-brokers';

/** The highest replication factor up to `wanted` with which a topic can be placed; 1 if there is none. */
export function reachableReplicationFactor(image: MetadataImage, wanted: number, defaults: ControllerDefaults): number {
  let factor = Math.max(1, Math.min(wanted, image.brokers().length));
  while (factor > 1 && !placementBrokers(image, factor, defaults).ok) factor -= 1;
  return factor;
}
