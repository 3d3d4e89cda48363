import { configResourceKey } from '@milena/metadata';

/** The message of the INVALID_UPDATE_VERSION error for a request that a later one has overtaken. */
export const OVERTAKEN =
  'a later request may have changed the same resource, and the metadata of the forwarding node is behind; retry';

/** Number of resources whose fences are retained. Beyond it, one fence covers all resources. */
const RESOURCES_MAX = 10_000;
/** Names are not validated yet. Resources whose keys begin alike share a fence, which costs at most a retry. */
const KEY_LENGTH_MAX = 300;

/**
 * Recognizes admin requests that a later request for the same resource has overtaken (decision 33). Each attempt
 * carries the high watermark that its caller knew. An attempt whose high watermark is above the one at which a request
 * was admitted must have been sent after that request; any other attempt may be older, and must not undo it.
 */
export class RequestFence {
  readonly #fences = new Map<string, number>();
  #floor = -1;

  /** Forgets all resources, and assumes that a request for each was admitted at `highWatermark`. */
  reset(highWatermark: number): void {
    this.#fences.clear();
    this.#floor = highWatermark;
  }

  /** The high watermark at which the last request for one of the resources was admitted, or a later one. */
  of(resources: readonly string[]): number {
    return resources.reduce((last, key) => Math.max(last, this.#fences.get(shortened(key)) ?? -1), this.#floor);
  }

  /** Records that a request for the resources is admitted at `highWatermark`. */
  raise(resources: readonly string[], highWatermark: number): void {
    if (this.#fences.size + resources.length > RESOURCES_MAX) return this.reset(highWatermark);
    for (const key of resources) this.#fences.set(shortened(key), highWatermark);
  }
}

/** The resource key of a topic, which its configs share. */
export function topicKey({ name }: { readonly name: string }): string {
  return configResourceKey({ type: 'TOPIC', name });
}

/** The resource key of a broker or a controller. */
export function nodeKey(nodeId: number): string {
  return `node:${nodeId}`;
}

function shortened(key: string): string {
  return key.slice(0, KEY_LENGTH_MAX);
}
