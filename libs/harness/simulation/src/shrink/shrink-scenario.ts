import type { Action, ChoicesMade, Fact, Script, Setting } from '../choices/script';
import type { SeedReport } from '../seed-report';
import type { Violation } from '../violation';
import { minimizeList } from './minimize-list';

/** The part of a run's report that the shrinker needs. */
export type ScenarioRun = Pick<SeedReport, 'seed' | 'violation' | 'choices'>;

/** A run that failed. */
export interface FailedRun extends ScenarioRun {
  readonly violation: Violation;
}

/** Options of `shrinkScenario`. */
export interface ShrinkOptions {
  /** Runs a script. `seed` decides what the script leaves open: latencies, ids and election timeouts. */
  play(seed: number, script: Script): Promise<ScenarioRun>;
  /** Whether the time limit of the search has passed. */
  isOver(): boolean;
  /**
   * How many additional seeds a candidate may try; default 2. Removing an action changes the timing of everything after
   * it, so the same seed may no longer hit the defect.
   */
  readonly otherSeeds?: number;
}

/** The smallest failing run that was found. */
export interface Shrunk {
  readonly run: FailedRun;
  /** The script that reproduces `run`. */
  readonly script: Script;
  /** Number of runs that the search took. */
  readonly runs: number;
}

/** How much later than the original violation a candidate may still reproduce it. */
const SLACK_MS = 1_000;

/** Returns the size of a run: its actions plus the settings that are not at their simplest value. */
export function countChoices({ settings, actions }: ChoicesMade): number {
  return actions.length + settings.filter((setting) => setting.simpler.length > 0 && !isSimplest(setting)).length;
}

/** Converts a run's choices to a script, omitting settings that are at their simplest value. */
export function scriptOf({ settings, actions }: ChoicesMade): Script {
  const reported = settings.filter((setting) => !isSimplest(setting));
  return { settings: Object.fromEntries(reported.map(({ name, value }) => [name, value])), actions };
}

function isSimplest({ value, simpler }: Setting): boolean {
  return value === simpler[0];
}

/**
 * Searches for a smaller run that violates the same invariant. It drops whole classes of actions, simplifies settings,
 * then drops chunks of actions, and repeats until nothing shrinks or time is up. Each candidate is a complete run.
 */
export async function shrinkScenario(failed: FailedRun, options: ShrinkOptions): Promise<Shrunk> {
  const search = new Search(failed, options);
  let before = Infinity;
  while (search.size < before && !options.isOver()) {
    before = search.size;
    await search.dropClasses();
    await search.simplifySettings();
    await search.dropActions();
  }
  return search.found;
}

class Search {
  #best: FailedRun;
  #untilMs: number;
  #runs = 0;

  constructor(
    failed: FailedRun,
    private readonly options: ShrinkOptions,
  ) {
    this.#best = failed;
    this.#untilMs = latestMs(failed.violation);
  }

  get found(): Shrunk {
    return { run: this.#best, script: this.#script({}), runs: this.#runs };
  }

  get size(): number {
    return countChoices(this.#best.choices);
  }

  /** Sets each setting to the simplest value with which the run still fails. */
  async simplifySettings(): Promise<void> {
    for (const { name } of this.#best.choices.settings) {
      for (const value of simplerValues(this.#best.choices.settings, name)) {
        if (this.options.isOver()) return;
        if (await this.#fails({ settings: { [name]: value } })) break;
      }
    }
  }

  /** Drops whole classes of actions. A class is one kind of action by one actor. */
  async dropClasses(): Promise<void> {
    const attempt = async (names: readonly string[]): Promise<readonly string[] | undefined> => {
      const actions = this.#best.choices.actions.filter((action) => names.includes(classOf(action)));
      return (await this.#fails({ actions })) ? this.#classes() : undefined;
    };
    await minimizeList(this.#classes(), attempt, this.options.isOver);
  }

  /** Drops chunks of each actor's actions, down to single actions. */
  async dropActions(): Promise<void> {
    const byActor = (): readonly Action[] =>
      this.#best.choices.actions.toSorted((left, right) => compare(left.by, right.by));
    const attempt = async (actions: readonly Action[]): Promise<readonly Action[] | undefined> =>
      (await this.#fails({ actions })) ? byActor() : undefined;
    await minimizeList(byActor(), attempt, this.options.isOver);
  }

  /** Returns the action classes, the most frequent last, because `minimizeList` starts at the end. */
  #classes(): readonly string[] {
    const classes = new Map<string, number>();
    for (const action of this.#best.choices.actions) {
      const name = classOf(action);
      classes.set(name, (classes.get(name) ?? 0) + 1);
    }
    return [...classes].toSorted(([, left], [, right]) => left - right).map(([name]) => name);
  }

  /** Whether the run still fails with these changes. If so, they are retained. */
  async #fails(change: Partial<Script>): Promise<boolean> {
    const script = this.#script(change);
    const { seed, violation } = this.#best;
    for (let other = 0; other <= (this.options.otherSeeds ?? 2); other += 1) {
      if (other > 0 && this.options.isOver()) return false;
      this.#runs += 1;
      const run = await this.options.play(seed + other, script);
      if (run.violation?.invariant !== violation.invariant) continue;
      this.#best = { ...run, violation: run.violation };
      this.#untilMs = Math.min(this.#untilMs, latestMs(run.violation));
      return true;
    }
    return false;
  }

  #script({ settings = {}, actions }: Partial<Script>): Script {
    const complete = scriptOf(this.#best.choices);
    return {
      settings: { ...complete.settings, ...settings },
      untilMs: this.#untilMs,
      actions: (actions ?? complete.actions).toSorted((left, right) => left.atMs - right.atMs),
    };
  }
}

function latestMs({ atMs }: Violation): number {
  return Math.ceil(atMs) + SLACK_MS;
}

function simplerValues(settings: readonly Setting[], name: string): readonly Fact[] {
  const setting = settings.find((each) => each.name === name);
  if (setting === undefined) return [];
  const at = setting.simpler.indexOf(setting.value);
  return at < 0 ? setting.simpler : setting.simpler.slice(0, at);
}

function classOf({ by, do: what }: Action): string {
  return `${by}: ${what}`;
}

function compare(left: string, right: string): number {
  return left < right ? -1 : left > right ? 1 : 0;
}
