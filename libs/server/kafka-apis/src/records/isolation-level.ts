import { failure, success, type Result } from '@milena/model';
import type { Isolation } from '@milena/replica-manager';

/** The isolation level with the given Kafka id; INVALID_REQUEST for an unknown id. */
export function isolationOf(level: number): Result<Isolation> {
  if (level === 0) return success('uncommitted');
  if (level === 1) return success('committed');
  return failure('INVALID_REQUEST', `unknown isolation level ${level}`);
}
