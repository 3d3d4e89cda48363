import { failure } from '@milena/model';

/** The error of every write to a read-only mirror topic: POLICY_VIOLATION, which clients do not retry. */
export function readOnlyMirrorError(topic: string): ReturnType<typeof failure> {
  return failure(
    'POLICY_VIOLATION',
    `Topic '${topic}' is a read-only mirror. Write to its source cluster, or make it writable with ` +
      "'milena mirror promote' or 'milena mirror failover'.",
  );
}
