import { isActiveBroker, type MetadataImage } from '@milena/metadata';
import { stringHashCode, type Uuid } from '@milena/model';

/**
 * Returns the id of the broker that coordinates a link (decision 89), or undefined if no broker is active. Two brokers
 * can have this role at once while their images differ.
 *
 * Each link ranks the brokers in its own order (rendezvous hashing), so links are spread over the brokers, and the
 * restart of a broker moves only its own links.
 */
export function linkCoordinator(image: Pick<MetadataImage, 'brokers'>, linkId: Uuid): number | undefined {
  const hash = stringHashCode(linkId) & 0x7fffffff;
  let best: { readonly id: number; readonly rank: number } | undefined;
  for (const { id } of image.brokers().filter(isActiveBroker)) {
    const rank = Math.imul(hash ^ Math.imul(id, 0x9e3779b1), 0x85ebca6b);
    if (best === undefined || rank > best.rank) best = { id, rank };
  }
  return best?.id;
}
