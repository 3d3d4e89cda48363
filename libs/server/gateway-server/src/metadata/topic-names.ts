import type { MetadataImage } from '@milena/metadata';
import type { Uuid } from '@milena/model';

const DELETED_TOPICS_MAX = 10_000;

/** Resolves the topic ids in metadata records: from the image, or from the deleted topics that the gateway has seen. */
export class TopicNames {
  readonly #deleted = new Map<Uuid, string>();

  constructor(private readonly image: () => MetadataImage) {}

  readonly nameOf = (id: Uuid): string | undefined => this.image().topicById(id)?.name ?? this.#deleted.get(id);

  /** Remembers the name of a topic that may be deleted. A topic id is never reused. */
  remember(id: Uuid, name: string): void {
    if (this.image().topicById(id) !== undefined) return;
    this.#deleted.set(id, name);
    const [oldest] = this.#deleted.keys();
    if (this.#deleted.size > DELETED_TOPICS_MAX && oldest !== undefined) this.#deleted.delete(oldest);
  }
}
