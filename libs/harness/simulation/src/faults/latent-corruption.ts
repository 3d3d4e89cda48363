import type { DiskFile } from '@milena/platform';

/** A corrupt byte range of a file. */
export interface CorruptRange {
  readonly path: string;
  readonly start: number;
  readonly bytes: Buffer;
}

/**
 * Corruption that appears while a process is running. The process sees it when it next reads that range. Checkers still
 * see the original bytes, because the process behaves correctly until it uses the corrupt data.
 */
export class LatentCorruption {
  #places: readonly CorruptRange[] = [];

  get isThere(): boolean {
    return this.#places.length > 0;
  }

  add(place: CorruptRange): void {
    this.#places = [...this.#places, place];
  }

  /** Drops the corruption of a file that is deleted or renamed. */
  forget(path: string): void {
    this.#places = this.#places.filter((place) => place.path !== path);
  }

  /** Removes and returns all corrupt ranges, when the process has exited. */
  takeAll(): readonly CorruptRange[] {
    const places = this.#places;
    this.#places = [];
    return places;
  }

  /** Puts the corruption into the `count` bytes that a read has returned from `position` on. Returns `count`. */
  show(file: DiskFile, { target, position, count }: { target: Buffer; position: number; count: number }): number {
    for (const { path, start, bytes } of this.#places) {
      if (path !== file.path) continue;
      const from = Math.max(start, position);
      const to = Math.min(start + bytes.length, position + count);
      if (from < to) bytes.copy(target, from - position, from - start, to - start);
    }
    return count;
  }
}
