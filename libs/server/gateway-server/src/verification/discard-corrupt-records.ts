import { partitionIn, topicName, type AdminCall, type AdminRequest, type AdminResponse } from '@milena/admin-api';
import { brokerAdminRpcs, transactionAdminRpcs } from '@milena/cluster-protocol';
import { failure, success, type Result, type TopicPartition } from '@milena/model';
import { sleep } from '@milena/platform';
import type { TopicService } from '@milena/proto/admin/topic';
import type { GatewayContext } from '../gateway-context';
import { TopicLeaders } from '../records/topic-leaders';
import { callLeader } from '../transactions/call-leader';
import { hangingBefore } from '../transactions/hanging-transactions';

/** A broker rewrites every corrupt segment of its replica before it responds. */
const BROKER_TIMEOUT_MS = 600_000;
/** How long the search for hanging transactions waits for the leader's new producer state, and for the coordinators. */
const TRANSACTIONS_WAIT_MS = 45_000;
const RETRY_BACKOFF_MS = 500;

/**
 * The handler of DiscardCorruptRecords. The replicas take turns, so that later ones copy the gap that the first has left.
 * A call that fails midway can be repeated.
 */
export async function discardCorruptRecords(
  context: GatewayContext,
  { name, validateOnly }: AdminRequest<typeof TopicService, 'discardCorruptRecords'>,
  call: AdminCall,
): AdminResponse<typeof TopicService, 'discardCorruptRecords'> {
  const { topic: named, partition } = partitionIn(name);
  const leaders = await TopicLeaders.of(context, topicName(named), call);
  if (!leaders.ok) return leaders;
  const selected = leaders.value.select([partition], 'name');
  if (!selected.ok) return selected;
  const { topic } = leaders.value;
  const request = { topicId: topic.id, partition, validateOnly };
  const ranges = [];
  const changed: number[] = [];
  for (const brokerId of topic.partition(partition)?.replicas ?? []) {
    const response = await context.callBroker(
      brokerId,
      brokerAdminRpcs.discardCorruptRecords,
      request,
      call,
      BROKER_TIMEOUT_MS,
    );
    if (!response.ok) {
      const done = changed.length === 0 ? '' : `; records were already discarded on brokers [${changed.join(', ')}]`;
      const { code, message } = response.error;
      return failure(code, `failed to discard corrupt records on broker ${brokerId}: ${message}${done}`);
    }
    if (!validateOnly && response.value.ranges.length > 0) changed.push(brokerId);
    for (const { corruptBytes, reason, lost, ...range } of response.value.ranges) {
      ranges.push({ brokerId, ...offsets(range), corruptBytes: BigInt(corruptBytes), reason, lost: lost.map(offsets) });
    }
  }
  if (ranges.length === 0) return success({ ranges });
  const before = ranges.reduce((end, { endOffset }) => Math.max(end, Number(endOffset)), 0);
  const aborted = await abortHanging(context, { topic: named, partition, before }, validateOnly, call);
  return success({ ranges, ...aborted });
}

/**
 * Aborts the transactions that began below `before`, and that no coordinator will end: their marker may have been among
 * the discarded records. Nothing proves that it was a commit marker, and a wrong commit would show aborted records.
 */
async function abortHanging(
  context: GatewayContext,
  target: TopicPartition & { readonly before: number },
  validateOnly: boolean,
  call: AdminCall,
) {
  const { clock, timers } = context.platform;
  const starts = new Set<bigint>();
  const attempt = async (): Promise<Result<unknown>> => {
    const hanging = await hangingBefore(context, target, call);
    for (const producer of hanging.ok ? hanging.value : []) {
      const outcome = validateOnly
        ? hanging
        : await callLeader(context, target, transactionAdminRpcs.abortTransaction, { producer }, call);
      // After a timeout the marker may be in the log, so that the next attempt does not find the transaction.
      if (outcome.ok || outcome.error.code === 'REQUEST_TIMED_OUT') starts.add(BigInt(producer.transactionStartOffset));
      if (!outcome.ok) return outcome;
    }
    return hanging;
  };
  const deadlineMs = clock.monotonicMs() + (validateOnly ? 0 : TRANSACTIONS_WAIT_MS);
  let outcome = await attempt();
  while (!outcome.ok && clock.monotonicMs() < deadlineMs) {
    await sleep(timers, RETRY_BACKOFF_MS);
    outcome = await attempt();
  }
  const abortedTransactions = [...starts].map((startOffset) => ({ startOffset }));
  return { abortedTransactions, transactionErrorMessage: outcome.ok ? '' : outcome.error.message };
}

function offsets({ startOffset, endOffset }: { readonly startOffset: number; readonly endOffset: number }) {
  return { startOffset: BigInt(startOffset), endOffset: BigInt(endOffset) };
}
