import type { MetadataImage } from '@milena/metadata';

/** Up to this many dots and underscores, each colliding spelling is looked up; with more, all topics are scanned once. */
const SEPARATORS_MAX = 6;

/**
 * Detects topic name collisions with existing topics and with topics created earlier in the same request. Names also
 * collide if they differ only in '.' versus '_', because metric names replace '.' by '_'.
 */
export class TakenNames {
  /** The names taken by this request, by collision key. */
  readonly #taken = new Map<string, string>();
  /** The existing names by collision key, once a name has needed the scan. */
  #existing: ReadonlyMap<string, string> | undefined;

  constructor(private readonly image: MetadataImage) {}

  /** The existing name that equals or collides with `name`; undefined if `name` is available. */
  collidingWith(name: string): string | undefined {
    const taken = this.#taken.get(topicCollisionKey(name));
    if (taken !== undefined || this.image.topicByName(name) !== undefined) return taken ?? name;
    const separators = name.match(/[._]/g)?.length ?? 0;
    if (separators === 0) return undefined;
    return separators <= SEPARATORS_MAX ? this.#lookUp(name) : this.#search(name);
  }

  take(name: string): void {
    this.#taken.set(topicCollisionKey(name), name);
  }

  #lookUp(name: string): string | undefined {
    return spellings(name).find((spelling) => this.image.topicByName(spelling) !== undefined);
  }

  #search(name: string): string | undefined {
    this.#existing ??= new Map([...this.image.topics()].map((topic) => [topicCollisionKey(topic.name), topic.name]));
    return this.#existing.get(topicCollisionKey(name));
  }
}

/** The text that two topic names have in common if they collide. */
export function topicCollisionKey(name: string): string {
  return name.replaceAll('.', '_');
}

/** All variants of the name in which each separator is either a dot or an underscore. */
function spellings(name: string): readonly string[] {
  return name
    .split(/[._]/)
    .reduce<readonly string[]>(
      (begun, part) => (begun.length === 0 ? [part] : begun.flatMap((text) => [`${text}.${part}`, `${text}_${part}`])),
      [],
    );
}
