import type { AdminRequest, AdminStream, AdminStreamCall } from '@milena/admin-api';
import { brokerAdminRpcs, type Plain } from '@milena/cluster-protocol';
import { failure, offset, success, type Result } from '@milena/model';
import type { TopicService } from '@milena/proto/admin/topic';
import { ReplicaProblem_Kind as Kind } from '@milena/proto/admin/verification';
import type { ReadChecksumsRequest, ReadChecksumsResponse } from '@milena/proto/broker/replica_checksums';
import type { GatewayContext } from '../gateway-context';
import { TopicLeaders } from '../records/topic-leaders';
import { awaitReplication } from './await-replication';
import { verifyPartition } from './verify-partition';

/** Includes the wait for the broker's rate limit. */
const READ_TIMEOUT_MS = 30_000;
const ATTEMPTS_MAX = 10;
const RETRY_BACKOFF_MS = 200;
/** How long a replica has to catch up. A broker that was late once gets less, or it would delay every partition. */
const CATCH_UP_MS = { first: 10_000, again: 1000 };
/** A read from this offset checks no batch, and only returns where the replica ends. */
const BEYOND_END = offset(Number.MAX_SAFE_INTEGER);

/** The handler of VerifyTopic. Brokers keep no state for it, so a stream that ends leaves nothing to cancel. */
export async function* verifyTopic(
  context: GatewayContext,
  request: AdminRequest<typeof TopicService, 'verifyTopic'>,
  call: AdminStreamCall,
): AdminStream<typeof TopicService, 'verifyTopic'> {
  const leaders = await TopicLeaders.of(context, request.name, call);
  if (!leaders.ok) return yield leaders;
  const indexes = leaders.value.select(request.partitionIndexes);
  if (!indexes.ok) return yield indexes;
  const read = checksumReader(context, call);
  const late = new Set<number>();
  for (const index of indexes.value) {
    const topic = leaders.value.current();
    if (!topic.ok) return yield topic;
    const partition = { topicId: topic.value.id, partition: index };
    const brokerIds = topic.value.partition(index)?.replicas ?? [];
    const behind = await awaitReplication(brokerIds, (id) => read(id, { ...partition, startOffset: BEYOND_END }), {
      waitMs: (id) => CATCH_UP_MS[late.has(id) ? 'again' : 'first'],
      sleep: (ms) => call.sleep(ms),
    });
    for (const id of behind.keys()) late.add(id);
    const found = await verifyPartition(brokerIds, (brokerId, startOffset) =>
      read(brokerId, { ...partition, startOffset }),
    );
    const offsets = ({ from, upTo }: { from: number; upTo: number }) => ({
      startOffset: BigInt(from),
      endOffset: BigInt(upTo),
    });
    const replicas = found.replicas.map(({ brokerId, bytes, error = behind.get(brokerId), ...range }) => {
      return {
        brokerId,
        ...offsets(range),
        checkedBytes: BigInt(bytes),
        error: error?.code ?? '',
        errorMessage: error?.message ?? '',
      };
    });
    const problems = found.problems.map(({ kind, brokerId, segmentBaseOffset, reason, ...range }) => {
      const where = { brokerId, segmentBaseOffset: BigInt(segmentBaseOffset), ...offsets(range) };
      return { kind: kind === 'corrupt' ? Kind.CORRUPT : Kind.DIVERGED, ...where, reason };
    });
    yield success({ partition: { partitionIndex: index, replicas, problems, problemCount: found.problemCount } });
  }
}

function checksumReader(context: GatewayContext, call: AdminStreamCall) {
  // A broker that hangs must cost one timeout, not one per partition.
  const timedOut = new Map<number, Result<never>>();
  // Without the trace, which would otherwise get a span for every few megabytes.
  const untraced = { principal: call.principal, remoteAddress: call.remoteAddress, access: call.access };
  return async (
    brokerId: number,
    request: Plain<ReadChecksumsRequest>,
  ): Promise<Result<Plain<ReadChecksumsResponse>>> => {
    const metadata = context.metadata();
    if (metadata.ok && metadata.value.image.broker(brokerId)?.fenced === true)
      return failure('BROKER_NOT_AVAILABLE', `broker ${brokerId} is fenced`);
    for (let attempt = 1; !call.signal.aborted; attempt += 1) {
      const response =
        timedOut.get(brokerId) ??
        (await context.callBroker(brokerId, brokerAdminRpcs.readChecksums, request, untraced, READ_TIMEOUT_MS));
      if (!response.ok && response.error.code === 'REQUEST_TIMED_OUT') timedOut.set(brokerId, response);
      // Compaction, retention or a repair replaced the segment during the read.
      if (response.ok || response.error.code !== 'OPERATION_NOT_ATTEMPTED' || attempt === ATTEMPTS_MAX) return response;
      await call.sleep(RETRY_BACKOFF_MS);
    }
    return failure('OPERATION_NOT_ATTEMPTED', 'the stream has ended');
  };
}
