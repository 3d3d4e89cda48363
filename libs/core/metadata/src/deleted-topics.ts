import { Set } from 'immutable';
import { crc32c } from '@milena/bytes';
import { producerId, type ProducerId } from '@milena/model';

/** The number of distinct hashes, which bounds the filter to 176 KiB in a snapshot. Snapshots depend on this value. */
const HASHES = 1 << 16;

/** The form of `DeletedTopics` in a snapshot. */
export interface DeletedTopicsFields {
  /** The producers with lower ids may have written to deleted topics that `nameHashes` lacks. */
  readonly firstProducerId: ProducerId;
  /** The hashes of the names, in ascending order. */
  readonly nameHashes: readonly number[];
}

/**
 * An immutable Bloom filter, with one hash function, of the names of all deleted topics. An idempotent producer knows
 * topics by name, and continues its sequence numbers in a re-created topic. The filter never forgets a name. A false
 * positive only makes brokers accept any first sequence number in a new topic, as Kafka does.
 */
export class DeletedTopics {
  readonly #firstProducerId: ProducerId;
  readonly #nameHashes: Set<number>;

  private constructor(firstProducerId: ProducerId, nameHashes: Set<number>) {
    this.#firstProducerId = firstProducerId;
    this.#nameHashes = nameHashes;
  }

  /** The filter of a cluster that has not recorded its deletions while it allocated the ids below `nextProducerId`. */
  static unknownBefore(nextProducerId: ProducerId): DeletedTopics {
    return new DeletedTopics(nextProducerId, Set());
  }

  static fromFields({ firstProducerId, nameHashes }: DeletedTopicsFields): DeletedTopics {
    return new DeletedTopics(firstProducerId, Set(nameHashes));
  }

  get isEmpty(): boolean {
    return this.#firstProducerId === 0 && this.#nameHashes.isEmpty();
  }

  with(name: string): DeletedTopics {
    return new DeletedTopics(this.#firstProducerId, this.#nameHashes.add(hashOf(name)));
  }

  /**
   * The producers from this id on have written to no deleted topic with this name. Undefined if such a topic may have
   * existed: even a later producer can write to it, on a broker that is cut off from the controller.
   */
  firstUnaffectedProducerId(name: string): ProducerId | undefined {
    return this.#nameHashes.has(hashOf(name)) ? undefined : this.#firstProducerId;
  }

  toFields(): DeletedTopicsFields {
    return { firstProducerId: this.#firstProducerId, nameHashes: [...Uint32Array.from(this.#nameHashes).sort()] };
  }
}

/** The filter of a new cluster. */
export const noDeletedTopics: DeletedTopics = DeletedTopics.unknownBefore(producerId(0));

function hashOf(name: string): number {
  return crc32c(Buffer.from(name)) % HASHES;
}
