import { Set } from 'immutable';

/** Names of a znode's children. Sorted at first use. Immutable, except between `add` or `delete` and `freeze`. */
export class ChildNames implements Iterable<string> {
  #sorted: readonly string[] | undefined;

  constructor(private readonly names: Set<string> = Set()) {}

  get size(): number {
    return this.names.size;
  }

  has(name: string): boolean {
    return this.names.has(name);
  }

  /** Returns the names with one more. The result is changed in place by further calls, until it is frozen. */
  add(name: string): ChildNames {
    return new ChildNames(this.names.asMutable().add(name));
  }

  /** Returns the names with one less. The result is changed in place by further calls, until it is frozen. */
  delete(name: string): ChildNames {
    return this.size === 1 ? noChildren : new ChildNames(this.names.asMutable().delete(name));
  }

  freeze(): void {
    this.names.asImmutable();
  }

  get sorted(): readonly string[] {
    this.#sorted ??= this.names.toArray().sort();
    return this.#sorted;
  }

  [Symbol.iterator](): Iterator<string> {
    return this.names[Symbol.iterator]();
  }
}

/** The empty child list, shared by all leaf znodes. */
export const noChildren: ChildNames = new ChildNames();
