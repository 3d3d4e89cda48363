import { crc32c } from '@milena/bytes';

/**
 * A rolling hash over all events of a run. Two runs of one seed must end with the same value, also in different
 * processes; a difference means that the run is not deterministic.
 */
export class EventHash {
  #high = 0x811c9dc5;
  #low = 0x01000193;
  #events = 0;

  /** Number of events hashed so far. */
  get events(): number {
    return this.#events;
  }

  /** Hashes one event: its time, its kind and its bytes. */
  add(timeMs: number, kind: string, bytes: Uint8Array): void {
    this.#events += 1;
    this.#mix(Math.round(timeMs * 1000) | 0);
    for (let index = 0; index < kind.length; index += 1) this.#mix(kind.charCodeAt(index));
    this.#mix(crc32c(bytes) | 0);
  }

  #mix(word: number): void {
    this.#high = Math.imul(this.#high ^ word, 0x01000193);
    this.#low = Math.imul(this.#low + (word ^ (this.#high >>> 15)), 0x85ebca6b) ^ (this.#low >>> 13);
  }

  /** The hash so far, 16 hexadecimal digits. */
  get value(): string {
    const digits = (word: number): string => (word >>> 0).toString(16).padStart(8, '0');
    return digits(this.#high) + digits(this.#low);
  }
}
