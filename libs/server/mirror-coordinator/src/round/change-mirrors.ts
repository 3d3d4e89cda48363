import { changeMetadata } from '@milena/broker-lifecycle';
import { syncMirrorTopicsRpc, type Rpc } from '@milena/cluster-protocol';
import {
  MAX_NEW_PARTITIONS,
  MIRROR_SYNC_TOPICS_MAX,
  type MirrorResponse,
  type SyncedMirrorTopic,
} from '@milena/controller';
import { failure, inBatches, success, type Result } from '@milena/model';
import type { Round } from './round';

const TIMEOUT_MS = 30_000;

/** Sends a change to the active controller, and waits until this broker has applied it. */
export async function changeMirrors<Request extends { readonly principal: string }, Value>(
  round: Round,
  rpc: Rpc<Request, MirrorResponse<Value>>,
  request: Omit<Request, 'principal' | 'timeoutMs'>,
): Promise<Result<Value>> {
  if (round.signal.aborted) return failure('NOT_COORDINATOR', 'The broker no longer coordinates the link.');
  // The requests that the controller decides in one batch do not encode the timeout.
  const timed = rpc as Rpc<Request & { readonly timeoutMs: number }, MirrorResponse<Value>>;
  const complete = { ...(request as Request), principal: round.principal, timeoutMs: TIMEOUT_MS };
  const response = await changeMetadata({ broker: round, trace: round.trace }, timed, complete);
  return response.ok ? response.value.result : response;
}

/** Creates or changes mirror topics. Calls `onRejected` for each topic that the controller rejects. */
export async function writeTopics(
  round: Round,
  topics: readonly SyncedMirrorTopic[],
  onRejected: (topic: string, reason: string) => void,
): Promise<Result<void>> {
  const weightOf = ({ partitionCount }: SyncedMirrorTopic) =>
    Math.max(partitionCount, MAX_NEW_PARTITIONS / MIRROR_SYNC_TOPICS_MAX);
  for (const batch of inBatches(topics, MAX_NEW_PARTITIONS, weightOf)) {
    const request = { linkId: round.link.id, linkVersion: round.link.version, topics: batch };
    const results = await changeMirrors(round, syncMirrorTopicsRpc, request);
    if (!results.ok) return failure(results.error.code, `Cannot change the mirror topics: ${results.error.message}`);
    for (const [index, { name }] of batch.entries()) {
      const result = results.value[index];
      if (result?.ok !== true) onRejected(name, result?.error.message ?? 'the controller returned no result');
    }
  }
  return success(undefined);
}
