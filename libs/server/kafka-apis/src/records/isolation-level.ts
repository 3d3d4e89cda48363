import { failure, success, type Result } from '@milena/model';
import type { Isolation } from '@milena/replica-manager';

/** What a consumer wants to read, by Kafka's number; INVALID_REQUEST for one that stands for nothing. */
export function isolationOf(level: number): Result<Isolation> {
  if (level === 0) return success('uncommitted');
  if (level === 1) return success('committed');
  return failure('INVALID_REQUEST', `isolation level ${level} is not known`);
}
