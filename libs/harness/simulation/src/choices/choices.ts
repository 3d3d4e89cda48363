import type { VirtualTime } from '@milena/platform/testing';
import { drawnStream, scriptedStream, type ChoiceStream } from './choice-stream';
import type { Action, ChoicesMade, Script, Setting } from './script';

/**
 * Records the named settings and actions of a run, or replays them from a script. With a script nothing is generated,
 * so removing one action does not change the others; the seed then decides only latencies, ids and election timeouts.
 */
export class Choices {
  readonly #settings: Setting[] = [];
  readonly #actions: Action[] = [];
  #streams = 0;

  constructor(
    private readonly time: VirtualTime,
    private readonly script: Script | undefined,
  ) {}

  /** The settings and actions recorded so far. */
  get made(): ChoicesMade {
    return { settings: [...this.#settings], actions: [...this.#actions] };
  }

  /** The virtual time at which the script ends the run; Infinity if it sets none. */
  get untilMs(): number {
    return this.script?.untilMs ?? Infinity;
  }

  /**
   * Returns `drawn`, or the script's value for the setting. `simpler` lists values to try when shrinking, simplest
   * first.
   */
  setting<T extends string | number | boolean>(name: string, drawn: T, simpler: readonly T[]): T {
    const value = this.script === undefined ? drawn : (this.script.settings[name] ?? simpler[0] ?? drawn);
    if (typeof value !== typeof drawn)
      throw new Error(`the script's ${name} is a ${typeof value}, not a ${typeof drawn}`);
    this.#settings.push({ name, value, simpler });
    return value as T;
  }

  /** Returns the action stream of the actor named `by`. */
  stream<A extends { readonly do: string }>(by: string): ChoiceStream<A> {
    const record = (atMs: number, action: A): void => void this.#actions.push({ atMs, by, ...action });
    const rank = this.#streams++;
    if (this.script === undefined) return drawnStream(this.time, rank, record);
    const own = this.script.actions.filter((action) => action.by === by);
    const inOrder = own.toSorted((left, right) => left.atMs - right.atMs);
    return scriptedStream(this.time, rank, record, inOrder);
  }
}
