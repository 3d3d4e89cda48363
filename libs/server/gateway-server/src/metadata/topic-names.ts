import type { MetadataImage } from '@milena/metadata';
import { LruCache, type Uuid } from '@milena/model';

const DELETED_TOPICS_MAX = 10_000;

/** Resolves the topic ids in metadata records: from the image, or from the deleted topics that the gateway has seen. */
export class TopicNames {
  readonly #deleted = new LruCache<Uuid, string>(DELETED_TOPICS_MAX);

  constructor(private readonly image: () => MetadataImage) {}

  readonly nameOf = (id: Uuid): string | undefined => this.image().topicById(id)?.name ?? this.#deleted.peek(id);

  /** Remembers the name of a topic that may be deleted. A topic id is never reused. */
  remember(id: Uuid, name: string): void {
    if (this.nameOf(id) === undefined) this.#deleted.set(id, name);
  }
}
