/** The JSON value of a setting or of an action's parameter. */
export type Fact = string | number | boolean | null | readonly Fact[];

/** A fault or a client operation during a run, generated from the seed or read from a script. */
export interface Action {
  /** Virtual milliseconds since the start of the run, to the microsecond. */
  readonly atMs: number;
  /** Name of the stream, that is of the actor that performs the action. */
  readonly by: string;
  /** The kind of action, e.g. `crash`. */
  readonly do: string;
  readonly [fact: string]: Fact;
}

/** A value chosen once per run: a size, a rate, or whether a class of faults is enabled. */
export interface Setting {
  readonly name: string;
  readonly value: Fact;
  /** Values that make the run simpler, simplest first. */
  readonly simpler: readonly Fact[];
}

/** All settings and actions of a run. */
export interface ChoicesMade {
  readonly settings: readonly Setting[];
  /** The actions, sorted by time. */
  readonly actions: readonly Action[];
}

/** Settings and actions that a run replays instead of generating them from its seed. */
export interface Script {
  /** Settings by name. A missing setting gets its simplest value. */
  readonly settings: Readonly<Record<string, Fact>>;
  readonly actions: readonly Action[];
  /** Virtual time in milliseconds at which the run ends, without the final checks. */
  readonly untilMs?: number;
}
