import type { TopicsView } from '../../topics-view';
import type { MayDescribe } from '../consumer-heartbeat';
import { compilePattern } from '@milena/patterns';

/** Work of one step: the lengths of names times the sizes of the patterns that they are matched against. */
const STEP_WORK = 500_000;
/** Compiling a pattern counts as matching a name of this length. */
const COMPILE_LENGTH = 250;
/** Work of one authorization, in the unit of `STEP_WORK`. */
const AUTHORIZATION_WORK = 500;

/** Looks up which topics the patterns of a group mean, some names at a time, so that nobody else waits for it. */
export class PatternLookup {
  readonly #found = new Map<string, string[]>();
  readonly #matches: Iterator<number>;

  constructor(
    readonly groupId: string,
    /** Each pattern matches only topics that its subscriber may describe. */
    patterns: ReadonlyMap<string, MayDescribe | undefined>,
    readonly topics: TopicsView,
  ) {
    this.#matches = this.#matchAll(patterns);
  }

  /** Goes on; true when every topic has been looked at. */
  step(): boolean {
    for (let work = 0; work < STEP_WORK;) {
      const next = this.#matches.next();
      if (next.done === true) return true;
      work += next.value;
    }
    return false;
  }

  /** Names of topics by pattern, in order. */
  found(): ReadonlyMap<string, readonly string[]> {
    return new Map([...this.#found].map(([text, found]) => [text, [...found].sort()]));
  }

  /** Yields the work of each compilation and match. Every member may have a pattern of its own, so no step handles them all. */
  *#matchAll(patterns: ReadonlyMap<string, MayDescribe | undefined>): Iterator<number> {
    for (const [text, mayDescribe] of patterns) {
      const pattern = compilePattern(text);
      const found: string[] = [];
      this.#found.set(text, found);
      yield Math.max(pattern.cost, text.length) * COMPILE_LENGTH;
      for (const name of this.topics.names()) {
        const matches = pattern.matches(name);
        if (matches && mayDescribe?.(name) !== false) found.push(name);
        yield pattern.cost * name.length + (matches && mayDescribe !== undefined ? AUTHORIZATION_WORK : 0);
      }
    }
  }
}
