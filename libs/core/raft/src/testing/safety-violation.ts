/** Thrown when a Raft safety property is violated. */
class SafetyViolation extends Error {
  override readonly name = 'SafetyViolation';
}

/** Throws a SafetyViolation unless the condition holds. */
export function assertSafety(condition: boolean, complaint: string): void {
  if (!condition) throw new SafetyViolation(complaint);
}
