/** Number of names that are retained. The oldest deletion is dropped first. */
const NAMES_MAX = 10_000;

/** The names of the topics that were deleted while this broker was running. Producers of those may still be alive. */
export class DeletedTopicNames {
  readonly #names = new Set<string>();

  add(name: string): void {
    this.#names.delete(name);
    this.#names.add(name);
    const [oldest] = this.#names;
    if (oldest !== undefined && this.#names.size > NAMES_MAX) this.#names.delete(oldest);
  }

  has(name: string): boolean {
    return this.#names.has(name);
  }
}
