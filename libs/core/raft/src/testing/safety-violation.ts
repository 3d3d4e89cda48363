/**
 * Thrown when a Raft safety property is violated.
 * @public tools/sim/run-patched-specs.ts loads it by name, which knip cannot see.
 */
export class SafetyViolation extends Error {
  override readonly name = 'SafetyViolation';
}

/** Throws a SafetyViolation unless the condition holds. */
export function assertSafety(condition: boolean, complaint: string): void {
  if (!condition) throw new SafetyViolation(complaint);
}
