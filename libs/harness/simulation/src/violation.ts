/** An invariant violation: the invariant (listed in the README), what was observed, and when. */
export interface Violation {
  /** The invariant's id and name, e.g. `R1 election safety`. */
  readonly invariant: string;
  readonly message: string;
  /** Virtual milliseconds since the start of the run. */
  readonly atMs: number;
}

/** Thrown by a checker; ends the run of its seed. */
export class ViolationFound extends Error {
  override readonly name = 'ViolationFound';

  constructor(readonly violation: Violation) {
    super(`${violation.invariant}: ${violation.message}`);
  }
}
