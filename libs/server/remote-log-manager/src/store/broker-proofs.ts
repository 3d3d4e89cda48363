import type { MetadataImage } from '@milena/metadata';
import type { Uuid } from '@milena/model';
import type { ObjectStore, StoreResult } from '@milena/platform';
import { listObjects } from '@milena/remote-log';

export interface BrokerProofsOptions {
  readonly store: ObjectStore;
  readonly nodeId: number;
  readonly incarnationId: Uuid;
  readonly image: () => MetadataImage;
  readonly signal: AbortSignal;
}

/**
 * Proves that all brokers see the same store. Each broker process writes an empty object whose name has its random
 * incarnation id, and looks for those of the others. No other store can have that name, unless it was copied afterwards.
 */
export class BrokerProofs {
  /** The names in the last listing. */
  #found = new Set<string>();
  #hasDeletedFormer = false;

  constructor(private readonly options: BrokerProofsOptions) {}

  /** The ids of the unfenced brokers with tiered storage, and of this one, whose proofs this broker has not found. */
  get missing(): readonly number[] {
    const { image, nodeId, incarnationId } = this.options;
    const others = image()
      .brokers()
      .filter(({ id, fenced, hasRemoteStorage }) => id !== nodeId && !fenced && hasRemoteStorage === true);
    return [{ id: nodeId, incarnationId }, ...others]
      .filter((broker) => !this.#found.has(nameOf(broker)))
      .map(({ id }) => id);
  }

  /** Lists the proofs, and writes this broker's if the store lacks it. */
  async exchange(storageId: Uuid): Promise<StoreResult<void>> {
    const { store, signal } = this.options;
    const prefix = prefixOf(storageId);
    const listing = await listObjects(this.options, prefix);
    if (!listing.ok) return listing;
    const found = new Set(Array.from(listing.value.keys(), (key) => key.slice(prefix.length)));
    if (!found.has(this.#ownName)) {
      const written = await store.put(prefix + this.#ownName, new Uint8Array(), { signal });
      if (!written.ok) return written;
    }
    this.#found = found.add(this.#ownName);
    return { ok: true, value: undefined };
  }

  /** Deletes the proofs of this broker's former processes, once. A failure leaves empty objects until its next start. */
  async deleteFormer(storageId: Uuid): Promise<void> {
    const { store, signal, nodeId, incarnationId, image } = this.options;
    if (this.#hasDeletedFormer || image().broker(nodeId)?.incarnationId !== incarnationId) return;
    this.#hasDeletedFormer = true;
    const former = [...this.#found].filter((name) => name.startsWith(`${nodeId}-`) && name !== this.#ownName);
    if (former.length > 0)
      await store.delete(
        former.map((name) => prefixOf(storageId) + name),
        signal,
      );
  }

  get #ownName(): string {
    return nameOf({ id: this.options.nodeId, incarnationId: this.options.incarnationId });
  }
}

function prefixOf(storageId: Uuid): string {
  return `clusters/${storageId}/brokers/`;
}

function nameOf({ id, incarnationId }: { readonly id: number; readonly incarnationId: Uuid }): string {
  return `${id}-${incarnationId}`;
}
