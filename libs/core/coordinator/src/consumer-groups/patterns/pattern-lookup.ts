import type { TopicsView } from '../../topics-view';
import type { MayDescribe } from '../consumer-heartbeat';
import { compilePattern, type TextPattern } from '@milena/patterns';

/** Work of one step: names times the sizes of the patterns they are held against. */
const STEP_WORK = 20_000;
/** Work of one authorization, in the unit of `STEP_WORK`. */
const AUTHORIZATION_WORK = 20;

interface Search {
  readonly pattern: TextPattern;
  readonly mayDescribe: MayDescribe | undefined;
  readonly found: string[];
}

/** Looks up which topics the patterns of a group mean, some names at a time, so that nobody else waits for it. */
export class PatternLookup {
  readonly #patterns: ReadonlyMap<string, Search>;
  readonly #names: Iterator<string>;
  readonly #namesPerStep: number;

  constructor(
    readonly groupId: string,
    /** Each pattern matches only topics that its subscriber may describe. */
    patterns: ReadonlyMap<string, MayDescribe | undefined>,
    readonly topics: TopicsView,
  ) {
    this.#patterns = new Map(
      [...patterns].map(([text, mayDescribe]) => [text, { pattern: compilePattern(text), mayDescribe, found: [] }]),
    );
    this.#names = topics.names()[Symbol.iterator]();
    const cost = [...this.#patterns.values()].reduce(
      (sum, { pattern, mayDescribe }) => sum + pattern.cost + (mayDescribe === undefined ? 0 : AUTHORIZATION_WORK),
      1,
    );
    this.#namesPerStep = Math.max(1, Math.floor(STEP_WORK / cost));
  }

  /** Goes on; true when every topic has been looked at. */
  step(): boolean {
    for (let count = 0; count < this.#namesPerStep; count += 1) {
      const next = this.#names.next();
      if (next.done === true) return true;
      for (const { pattern, mayDescribe, found } of this.#patterns.values())
        if (pattern.matches(next.value) && mayDescribe?.(next.value) !== false) found.push(next.value);
    }
    return false;
  }

  /** Names of topics by pattern, in order. */
  found(): ReadonlyMap<string, readonly string[]> {
    return new Map([...this.#patterns].map(([text, { found }]) => [text, [...found].sort()]));
  }
}
