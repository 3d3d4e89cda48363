import type { TopicsView } from '../../topics-view';
import type { MayDescribe } from '../consumer-heartbeat';
import { compilePattern } from '@milena/patterns';

/** Work budget of one step, in units of topic name length times pattern cost. */
const STEP_WORK = 500_000;
/** Compiling a pattern counts as matching a name of this length. */
const COMPILE_LENGTH = 250;
/** Work of one authorization, in the unit of `STEP_WORK`. */
const AUTHORIZATION_WORK = 500;

/** Resolves a group's regular expressions to topics incrementally, so as not to block other requests. */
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

  /** Does one step of work. Returns true when all topics have been matched. */
  step(): boolean {
    for (let work = 0; work < STEP_WORK;) {
      const next = this.#matches.next();
      if (next.done === true) return true;
      work += next.value;
    }
    return false;
  }

  /** Returns the sorted topic names for each pattern. */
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
