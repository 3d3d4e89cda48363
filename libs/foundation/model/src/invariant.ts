/**
 * Thrown when an invariant is violated. The process must log it and exit, because its state can no longer be trusted.
 */
export class InvariantViolation extends Error {
  override readonly name = 'InvariantViolation';

  constructor(
    message: string,
    readonly facts: object,
  ) {
    super(`${message} ${JSON.stringify(facts)}`);
  }
}

/**
 * Throws InvariantViolation unless `condition` holds. It is enabled in production, so that an impossible state stops
 * the process before it spreads. Never use it for external input; return a Failure instead. On the data path, pass an
 * object that already exists as `facts`, so that the check allocates nothing.
 */
export function invariant(condition: boolean, message: string, facts: object = {}): asserts condition {
  if (!condition) throw new InvariantViolation(message, facts);
}

/** Use as the `default` of an exhaustive switch: it compiles only if every case is handled. */
export function unreachable(value: never): never {
  throw new InvariantViolation('unreachable case', { value });
}
