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

/** The fields of a broker's registration that its proofs have. */
interface Registration {
  readonly id: number;
  readonly incarnationId: Uuid;
  readonly epoch: number;
}

/**
 * Proves that all brokers see the same store. Each broker process writes an empty object `ID-INCARNATION.EPOCH`, with its
 * random incarnation id and the newest broker epoch that it knows, and writes another when a later broker joins. A broker
 * looks for proofs with at least its own epoch. A copy of the prefix that was made before it started has none.
 */
export class BrokerProofs {
  /** The names in the last listing. */
  #found: readonly string[] = [];
  /** The brokers that this one has waited for; undefined once it has found the proof of any other broker. */
  #awaited: Set<number> | undefined = new Set();
  /** This broker's proof at the last `takeFormer`. */
  #deletedBefore = '';

  constructor(private readonly options: BrokerProofsOptions) {}

  /**
   * The ids of the unfenced brokers with tiered storage, and of this one, whose proofs this broker has not found. A broker
   * that has never found one also waits for those that have stopped since: it may be the one with the wrong store.
   */
  get missing(): readonly number[] {
    const self = this.#self;
    const others = this.#others.filter(({ id, fenced }) => !fenced || this.#awaited?.has(id) === true);
    const missing = others.filter((broker) => !this.#has(broker, self.epoch)).map(({ id }) => id);
    return this.#has(self, this.#newestEpoch) ? missing : [self.id, ...missing];
  }

  /** Lists the proofs, and writes this broker's if the store lacks it. */
  async exchange(storageId: Uuid): Promise<StoreResult<void>> {
    const { store, signal } = this.options;
    const prefix = prefixOf(storageId);
    const listing = await listObjects(this.options, prefix);
    if (!listing.ok) return listing;
    this.#found = Array.from(listing.value.keys(), (key) => key.slice(prefix.length));
    const self = this.#self;
    if (this.#others.some((broker) => this.#has(broker, self.epoch))) this.#awaited = undefined;
    for (const { id, fenced } of this.#others) if (!fenced) this.#awaited?.add(id);
    if (this.#has(self, this.#newestEpoch)) return { ok: true, value: undefined };
    const name = `${stemOf(self)}${this.#newestEpoch}`;
    const written = await store.put(prefix + name, new Uint8Array(), { signal });
    if (written.ok) this.#found = [...this.#found, name];
    return written;
  }

  /** Returns the keys of this broker's former proofs, once for each new one. */
  takeFormer(storageId: Uuid): readonly string[] {
    const { nodeId, incarnationId, image } = this.options;
    const self = this.#self;
    const newest = `${stemOf(self)}${Math.max(...this.#epochsOf(self))}`;
    if (this.#deletedBefore === newest || image().broker(nodeId)?.incarnationId !== incarnationId) return [];
    this.#deletedBefore = newest;
    const former = this.#found.filter((name) => name.startsWith(`${nodeId}-`) && name !== newest);
    return former.map((name) => prefixOf(storageId) + name);
  }

  get #self(): Registration {
    const { image, nodeId, incarnationId } = this.options;
    return { id: nodeId, incarnationId, epoch: image().broker(nodeId)?.epoch ?? 0 };
  }

  get #others() {
    const { image, nodeId } = this.options;
    return image()
      .brokers()
      .filter(({ id, hasRemoteStorage }) => id !== nodeId && hasRemoteStorage === true);
  }

  get #newestEpoch(): number {
    return Math.max(this.#self.epoch, ...this.#others.map(({ epoch, fenced }) => (fenced ? 0 : epoch)));
  }

  #has(broker: Registration, epochMin: number): boolean {
    return this.#epochsOf(broker).some((epoch) => epoch >= epochMin);
  }

  #epochsOf(broker: Registration): readonly number[] {
    const stem = stemOf(broker);
    return this.#found.filter((name) => name.startsWith(stem)).map((name) => Number(name.slice(stem.length)));
  }
}

function prefixOf(storageId: Uuid): string {
  return `clusters/${storageId}/brokers/`;
}

function stemOf({ id, incarnationId }: Registration): string {
  return `${id}-${incarnationId}.`;
}
