import type { CommittedOffset, CoordinatorRecord } from '@milena/group-metadata';
import { offsetWriteError, type ErrorName } from '@milena/model';
import type { ClassicGroup } from '../classic-groups/classic-group';
import { memberError } from '../classic-groups/member-checks';
import { keepAlive } from '../classic-groups/membership';
import type { GroupContext } from '../group-context';
import type { CommitOffsetsRequest, CommitOffsetsResponse, OffsetToCommit } from '../offset-requests';
import type { Respond } from '../outbox';
import { deleteStaleOffsetsBeforeCommit } from './cleanup';
import { skipsMemberValidation, type CommitPartitionValidator } from './validate-offset-commit';

/** Builds an OffsetCommit response with the same error code for all partitions. */
export function uniformCommitResponse(request: CommitOffsetsRequest, error: ErrorName): CommitOffsetsResponse {
  return {
    topics: request.topics.map(({ topic, partitions }) => ({
      topic,
      partitions: partitions.map(({ partition }) => ({ partition, error })),
    })),
  };
}

/** Handles OffsetCommit and TxnOffsetCommit for a classic group. Responds once the records are committed. */
export function commitOffsets(
  context: GroupContext,
  group: ClassicGroup,
  request: CommitOffsetsRequest,
  respond: Respond<CommitOffsetsResponse>,
): void {
  const error = commitError(group, request);
  if (error !== undefined) return context.outbox.addResponse(respond, uniformCommitResponse(request, error));
  const member = group.members.get(request.memberId);
  if (member !== undefined) keepAlive(context, member);
  return writeOffsets(context, request, respond, () => undefined);
}

/** Writes the offsets that pass validation, and responds once the records are committed. */
export function writeOffsets(
  context: GroupContext,
  request: CommitOffsetsRequest,
  respond: Respond<CommitOffsetsResponse>,
  validate: CommitPartitionValidator,
): void {
  const { offsetMetadataMax } = context.settings;
  const problemOf = (topic: string, { partition, metadata }: OffsetToCommit): ErrorName | undefined =>
    validate(topic, partition) ?? (metadata.length > offsetMetadataMax ? 'OFFSET_METADATA_TOO_LARGE' : undefined);
  // A request may repeat a partition any number of times. Its last offset counts, so only that one is written.
  const latest = new Map<string, Map<number, OffsetToCommit>>();
  for (const { topic, partitions } of request.topics) {
    const ofTopic = latest.get(topic) ?? new Map<number, OffsetToCommit>();
    latest.set(topic, ofTopic);
    for (const wanted of partitions) if (problemOf(topic, wanted) === undefined) ofTopic.set(wanted.partition, wanted);
  }
  const records = [...latest].flatMap(([topic, partitions]) =>
    [...partitions.values()].map((wanted): CoordinatorRecord => ({
      type: 'OffsetCommit',
      groupId: request.groupId,
      topic,
      partition: wanted.partition,
      value: committedOffset(context, topic, wanted, request.retentionTimeMs),
      ...(request.transaction === undefined ? {} : { transaction: request.transaction }),
    })),
  );
  const response = (outcome: ErrorName): CommitOffsetsResponse => ({
    topics: request.topics.map(({ topic, partitions }) => ({
      topic,
      partitions: partitions.map((wanted) => ({
        partition: wanted.partition,
        error: problemOf(topic, wanted) ?? outcome,
      })),
    })),
  });
  if (records.length === 0) return context.outbox.addResponse(respond, response('NONE'));
  deleteStaleOffsetsBeforeCommit(context, request.groupId, latest.keys());
  return context.outbox.write({
    operation: 'offset commit',
    records,
    settled: (failed) => {
      if (failed === undefined) context.outbox.count('offset commit', records.length);
      context.outbox.addResponse(respond, response(failed === undefined ? 'NONE' : offsetWriteError(failed)));
    },
  });
}

function committedOffset(
  context: GroupContext,
  topic: string,
  { partition, offset, leaderEpoch, metadata }: OffsetToCommit,
  retentionTimeMs: number | undefined,
): CommittedOffset {
  const commitTimestamp = context.now().wallMs;
  const truncationEpoch = context.topics().truncationEpoch(topic, partition);
  const value = {
    offset,
    leaderEpoch,
    metadata,
    commitTimestamp,
    ...(truncationEpoch !== undefined && { truncationEpoch }),
  };
  if (retentionTimeMs === undefined) return value;
  const expireTimestamp = Math.min(Number.MAX_SAFE_INTEGER, commitTimestamp + retentionTimeMs);
  return { ...value, expireTimestamp };
}

function commitError(group: ClassicGroup, request: CommitOffsetsRequest): ErrorName | undefined {
  const { generationId, transaction } = request;
  if (group.state === 'Dead') return 'COORDINATOR_NOT_AVAILABLE';
  if (skipsMemberValidation(request, { isEmpty: group.state === 'Empty' })) return undefined;
  const error = memberError(group, request);
  if (error !== undefined) return error;
  if (generationId !== group.generationId) return 'ILLEGAL_GENERATION';
  // As in Kafka, the group state is not enforced for TxnOffsetCommit: producers do not expect this error.
  return group.state === 'CompletingRebalance' && transaction === undefined ? 'REBALANCE_IN_PROGRESS' : undefined;
}
