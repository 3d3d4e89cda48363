import {
  groupName,
  partitionName,
  topicName,
  type AdminRequest,
  type AdminStream,
  type AdminStreamCall,
} from '@milena/admin-api';
import { mirrorCoordinatorRpcs, mirrorVerificationRpcs, type Plain, type Rpc } from '@milena/cluster-protocol';
import { isReadOnlyMirror, type MetadataImage } from '@milena/metadata';
import { linkCoordinator, type LinkTopic } from '@milena/mirror';
import { failure, inBatches, NO_NODE, success, type Failure, type Result } from '@milena/model';
import type { MirrorService } from '@milena/proto/admin/mirror';
import type { CompareMirrorOffsetsResponse } from '@milena/proto/broker/broker_mirror_coordinator';
import type { MirrorDifference, VerifyMirrorPartitionResponse } from '@milena/proto/broker/mirror_verification';
import type { GatewayContext } from '../gateway-context';
import { isTransient } from '../records/topic-leaders';
import { indexesOf, readScope, type LinkScope } from './link-scope';

/** Includes the broker's requests to the source, and its wait for the rate limit. */
const STEP_TIMEOUT_MS = 60_000;
/** How long a step is repeated after errors that a leader change explains, on either side. */
const RETRY_MS_MAX = 30_000;
const RETRY_BACKOFF_MS = 500;
/** Each holds a few megabytes on its leader, and they share its rate limit. */
const CONCURRENT_PARTITIONS = 8;
/** The number of differences, and of skipped groups, that a message lists. */
const LISTED_MAX = 100;

const REASONS: ReadonlyMap<string, string> = new Map([
  ['missing', 'only the source has these records'],
  ['extra', 'only the mirror has these records'],
]);

/** Sends one step of the comparison to the broker that `find` names in the latest metadata. */
type SendStep = <Request, Response>(
  find: (image: MetadataImage) => number | undefined,
  rpc: Rpc<Request, Response>,
  request: Request,
) => Promise<Result<Response>>;

/** The handler of VerifyMirror. Brokers keep no state for it, so a stream that ends leaves nothing to cancel. */
export async function* verifyMirror(
  context: GatewayContext,
  request: AdminRequest<typeof MirrorService, 'verifyMirror'>,
  call: AdminStreamCall,
): AdminStream<typeof MirrorService, 'verifyMirror'> {
  const scope = await readScope(context, request, call);
  if (!scope.ok) return yield scope;
  const send = stepSender(context, call);
  const { image, topics } = scope.value;
  const partitions = topics.flatMap((each) => indexesOf(each).map((index) => ({ each, index })));
  for (const batch of inBatches(partitions, CONCURRENT_PARTITIONS, () => 1)) {
    const results = await Promise.all(batch.map(({ each, index }) => verifyPartition(send, image, each, index)));
    for (const value of results) yield success({ result: { case: 'mirrorPartition', value } });
  }
  yield success({
    result: { case: 'groupOffsets', value: await verifyGroups(send, scope.value, request.topics.length > 0) },
  });
}

function stepSender(context: GatewayContext, call: AdminStreamCall): SendStep {
  const { clock } = context.platform;
  // Without the trace, which would otherwise get a span for every few megabytes.
  const untraced = { principal: call.principal, remoteAddress: call.remoteAddress, access: call.access };
  // A broker that hangs must cost one timeout, not one per partition.
  const hung = new Map<number, Result<never>>();
  // Likewise, a broker whose retries have failed gets one attempt per step until it succeeds again.
  const failing = new Set<number>();
  return async (find, rpc, request) => {
    const deadlineMs = clock.monotonicMs() + RETRY_MS_MAX;
    while (!call.signal.aborted) {
      const metadata = context.metadata();
      if (!metadata.ok) return metadata;
      const brokerId = find(metadata.value.image) ?? NO_NODE;
      const sentMs = clock.monotonicMs();
      const result =
        brokerId === NO_NODE
          ? failure('LEADER_NOT_AVAILABLE', 'no running broker is the leader')
          : (hung.get(brokerId) ?? (await context.callBroker(brokerId, rpc, request, untraced, STEP_TIMEOUT_MS)));
      if (result.ok) failing.delete(brokerId);
      if (result.ok || !isTransient(result.error) || result.error.code === 'INCONSISTENT_TOPIC_ID') return result;
      // A broker also returns REQUEST_TIMED_OUT, but sooner, if one broker of the source does not respond.
      if (clock.monotonicMs() - sentMs > RETRY_MS_MAX) hung.set(brokerId, result);
      if (clock.monotonicMs() >= deadlineMs) failing.add(brokerId);
      if (failing.has(brokerId)) return result;
      await call.sleep(RETRY_BACKOFF_MS);
    }
    return failure('OPERATION_NOT_ATTEMPTED', 'the stream has ended');
  };
}

const errorFields = (error: Failure | undefined) => ({ error: error?.code ?? '', errorMessage: error?.message ?? '' });

/** Compares a partition step by step, until its end or the first error. */
async function compareSteps(send: SendStep, topic: LinkTopic, partition: number) {
  const leaderIn = (image: MetadataImage) => image.topicById(topic.id)?.partition(partition)?.leader;
  const totals = { equalBatchCount: 0n, compactedBatchCount: 0n, differenceCount: 0 };
  const differences: Plain<MirrorDifference>[] = [];
  let first: Plain<VerifyMirrorPartitionResponse> | undefined;
  let last = first;
  let error: Failure | undefined;
  do {
    const { nextOffset: fromOffset = 0, endOffset = -1, unresolved = [] } = last ?? {};
    const request = { topicId: topic.id, partition, fromOffset, endOffset, unresolved };
    const step = await send(leaderIn, mirrorVerificationRpcs.verifyMirrorPartition, request);
    if (!step.ok) {
      error = step.error;
      break;
    }
    last = step.value;
    first ??= last;
    totals.equalBatchCount += BigInt(last.equalBatchCount);
    totals.compactedBatchCount += BigInt(last.compactedBatchCount);
    totals.differenceCount += last.differences.length;
    differences.push(...last.differences.slice(0, LISTED_MAX - differences.length));
    if (last.nextOffset <= fromOffset && last.nextOffset < last.endOffset)
      error = { code: 'UNKNOWN_SERVER_ERROR', message: `the leader did not get beyond offset ${fromOffset}` };
  } while (error === undefined && last.nextOffset < last.endOffset);
  return { first, last, totals, differences, error };
}

async function verifyPartition(send: SendStep, image: MetadataImage, topic: LinkTopic, partition: number) {
  const { mirror } = topic;
  const lost = () => Promise.resolve(failure('UNKNOWN_TOPIC_ID', `the topic has failed: ${mirror.failure}`));
  const {
    first,
    last,
    totals,
    differences,
    error: stepError,
  } = await compareSteps(mirror.state === 'failed' ? lost : send, topic, partition);
  let error = stepError;
  // Later records of the source are only lag while the partition can still fetch them.
  if (error === undefined && first !== undefined && first.sourceEndOffset > first.endOffset) {
    const stop = image.mirrorPartition(topic.id, partition)?.stop;
    if (!isReadOnlyMirror(mirror)) {
      differences.splice(LISTED_MAX - 1, 1);
      differences.push({ kind: 'missing', startOffset: first.endOffset, endOffset: first.sourceEndOffset });
      totals.differenceCount += 1;
    } else if (stop !== undefined)
      error = { code: 'OPERATION_NOT_ATTEMPTED', message: `the partition has stopped: ${stop.message}` };
  }
  return {
    topic: topicName(topic.name),
    partitionIndex: partition,
    ...(first && { startOffset: BigInt(first.startOffset), sourceEndOffset: BigInt(first.sourceEndOffset) }),
    ...(last && { endOffset: BigInt(Math.min(last.nextOffset, last.endOffset)) }),
    ...totals,
    differences: differences.map(({ kind, startOffset, endOffset }) => ({
      startOffset: BigInt(startOffset),
      endOffset: BigInt(endOffset),
      reason: REASONS.get(kind) ?? 'the source and the mirror have different batches',
    })),
    ...errorFields(error),
  };
}

async function verifyGroups(send: SendStep, { link, topics }: LinkScope, hasNamedTopics: boolean) {
  const totals = { groupCount: 0, offsetCount: 0, pendingOffsetCount: 0, differenceCount: 0, skippedGroupCount: 0 };
  // The offsets of a writable topic belong to this cluster's consumers.
  if (!topics.some(({ mirror }) => isReadOnlyMirror(mirror))) return totals;
  const topicIds = hasNamedTopics ? topics.map(({ id }) => id) : [];
  const differences: Plain<CompareMirrorOffsetsResponse>['differences'][number][] = [];
  const skippedReasons: string[] = [];
  let afterGroupId = '';
  let error: Failure | undefined;
  do {
    const request = { linkId: link.id, topicIds, afterGroupId };
    const step = await send(
      (image) => linkCoordinator(image, link.id),
      mirrorCoordinatorRpcs.compareMirrorOffsets,
      request,
    );
    if (!step.ok) {
      error = step.error;
      break;
    }
    const page = step.value;
    totals.groupCount += page.groupCount;
    totals.offsetCount += page.offsetCount;
    totals.pendingOffsetCount += page.pendingCount;
    totals.differenceCount += page.differenceCount;
    totals.skippedGroupCount += page.skippedGroups.length;
    differences.push(...page.differences.slice(0, LISTED_MAX - differences.length));
    skippedReasons.push(
      ...page.skippedGroups.slice(0, LISTED_MAX - skippedReasons.length).map(({ message }) => message),
    );
    afterGroupId = page.nextAfter;
  } while (afterGroupId !== '');
  return {
    ...totals,
    differences: differences.map(({ groupId, topic, partition, sourceOffset, mirrorOffset }) => ({
      group: groupName(groupId),
      partition: partitionName({ topic, partition }),
      sourceOffset: BigInt(sourceOffset),
      mirrorOffset: mirrorOffset < 0 ? undefined : BigInt(mirrorOffset),
    })),
    skippedReasons,
    ...errorFields(error),
  };
}
