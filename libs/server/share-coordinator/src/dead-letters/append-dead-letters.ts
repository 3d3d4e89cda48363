import { writeLettersRpc, type DeadLetterBatch } from '@milena/cluster-protocol';
import { success, type ErrorName } from '@milena/model';
import type { ServiceHost } from '@milena/platform';
import type { ReplicaManager } from '@milena/replica-manager';

/** Commit timeout for dead-letter records from another broker: slightly less than that broker waits. */
const TIMEOUT_MS = 4_000;

/**
 * Appends dead-letter records to a partition that this broker leads. Resolves when they are committed or the append
 * fails.
 */
export function appendDeadLetters(
  replicas: Pick<ReplicaManager, 'append'>,
  { topic, partition, topicId, batch }: DeadLetterBatch,
  timeoutMs = TIMEOUT_MS,
): Promise<ErrorName> {
  const entry = { topicPartition: { topic, partition }, topicId, batches: batch };
  return new Promise((resolve) =>
    replicas.append({ acks: -1, timeoutMs, entries: [entry], onWaiting() {}, onWork() {} }, ([outcome]) =>
      resolve(outcome?.error ?? 'UNKNOWN_SERVER_ERROR'),
    ),
  );
}

/** Serves other brokers: `DeadLetterService` on the peer listener. Call before the host starts to listen. */
export function serveDeadLetters(host: ServiceHost, replicas: () => Pick<ReplicaManager, 'append'>): void {
  host.unary(writeLettersRpc.method, async (bytes) => {
    const error = await appendDeadLetters(replicas(), writeLettersRpc.decodeRequest(bytes));
    return success(writeLettersRpc.encodeResponse(error));
  });
}
