import { create, toBinary } from '@bufbuild/protobuf';
import { timestampFromMs } from '@bufbuild/protobuf/wkt';
import type { Plain } from '@milena/cluster-protocol';
import type { TieringDescriber } from '@milena/kafka-apis';
import { TIERING_PARTITIONS_MAX } from '@milena/kafka-protocol';
import { hasRemoteRecords, type TopicPartition } from '@milena/model';
import { quantityText } from '@milena/model/quantity';
import type { Clock } from '@milena/platform';
import { PartitionTieringSchema } from '@milena/proto/admin/tiered_storage';
import type { DelayedUploads, GetRemoteStorageResponse, PartitionSummary } from '@milena/proto/broker/remote_storage';
import type { RemoteLogStatus, RemotePartitionStatus, RetainedData } from '@milena/remote-log-manager';
import { BACKLOG, RETENTION_REASONS } from './retention-reasons';
import { STORE_STATES, type Obstacle } from './store-states';

/** Maximum number of topics that a summary names. */
const TOPICS_MAX = 100;

/** A failure to read from the object store. */
interface ReadFailure {
  readonly topicPartition: TopicPartition;
  readonly message: string;
}

export interface TieringReportsOptions {
  readonly clock: Clock;
  readonly status: RemoteLogStatus;
  /** The last failed read for a consumer, of each partition that has one. A missing object counts as corrupt. */
  readonly failedReads: () => readonly (ReadFailure & { readonly isCorrupt: boolean })[];
  /** The replicas that cannot continue, because they have failed to read the end of the remote log. */
  readonly waitingReplicas: () => readonly (ReadFailure & { readonly isLeader: boolean })[];
  /** The effective local retention of a partition on this broker. An undefined limit does not apply. */
  readonly localRetention: (partition: TopicPartition) => {
    readonly retentionMs?: number | undefined;
    readonly retentionBytes?: number | undefined;
  };
}

/** Explains the tiered storage of one broker to operators. No method makes a request to the object store. */
export class TieringReports {
  constructor(private readonly options: TieringReportsOptions) {}

  /** Summarizes all partitions. An upload counts as delayed once its segment has waited for `uploadDelayMs`. */
  summary(uploadDelayMs: number): Plain<GetRemoteStorageResponse> {
    const { clock, status, failedReads, waitingReplicas } = this.options;
    const { url, state, lastError, topicDeletionError } = status.storeStatus();
    const led = status.partitionStatuses();
    const waiting = waitingReplicas();
    const dueMs = clock.wallMs() - uploadDelayMs;
    const corrupt = [
      ...failedReads()
        .filter(({ isCorrupt }) => isCorrupt)
        .map(({ topicPartition }) => topicPartition),
      ...led.filter(({ reason, lacksSegments }) => lacksSegments || reason === 'remote-corruption'),
    ];
    return {
      url,
      ...STORE_STATES[state],
      ...(lastError && { failure: lastError }),
      deletionError: topicDeletionError?.message ?? '',
      leaderCount: led.length,
      uploadLagBytes: led.reduce((sum, { copyLagBytes }) => sum + copyLagBytes, 0),
      delayedUploads: delayedUploads(led.filter(({ waitingSinceMs = Infinity }) => waitingSinceMs <= dueMs)),
      corrupt: summarize(corrupt),
      ...summarizeRetained(status.retainedData()),
      waitingLeaders: summarize(waiting.filter(({ isLeader }) => isLeader).map(({ topicPartition }) => topicPartition)),
      waitingFollowers: summarize(
        waiting.filter(({ isLeader }) => !isLeader).map(({ topicPartition }) => topicPartition),
      ),
    };
  }

  /** Returns the describer for one request. It describes at most `TIERING_PARTITIONS_MAX` partitions. */
  describer(): TieringDescriber {
    const { status, failedReads, waitingReplicas } = this.options;
    const keyOf = ({ topic, partition }: TopicPartition): string => `${topic} ${partition}`;
    const readErrors = new Map(
      [...failedReads(), ...waitingReplicas()].map((each) => [keyOf(each.topicPartition), each.message]),
    );
    let count = 0;
    return (partition) => {
      const found = count < TIERING_PARTITIONS_MAX ? status.partitionStatus(partition) : undefined;
      if (found !== undefined) count += 1;
      return found && this.#serialize(found, readErrors.get(keyOf(partition)) ?? '');
    };
  }

  #serialize(status: RemotePartitionStatus, readErrorMessage: string): Buffer {
    const { state, lastUploadMs } = status;
    const { reason, kind, cause, action } = RETENTION_REASONS[status.reason];
    const limits = status.reason === 'within-local-retention' ? ` (${this.#retentionText(status)})` : '';
    const hasRecords = state !== undefined && hasRemoteRecords(state);
    const isDiskEmpty = status.localBytes === 0 && kind === 'configured';
    const message = create(PartitionTieringSchema, {
      ...(hasRecords && { remoteStartOffset: BigInt(state.startOffset), remoteEndOffset: BigInt(state.endOffset) }),
      remoteBytes: BigInt(state?.sizeBytes ?? 0),
      remoteSegmentCount: state?.segmentCount ?? 0,
      localStartOffset: BigInt(status.localStartOffset),
      uploadLagBytes: BigInt(status.copyLagBytes),
      uploadLagSegmentCount: status.copyLagSegments,
      ...(lastUploadMs !== undefined && { lastUploadTime: timestampFromMs(lastUploadMs) }),
      reason,
      blocked: kind === 'store' || kind === 'blocked',
      explanation: isDiskEmpty ? 'The disk has no records.' : `Records stay on the disk because ${cause}${limits}.`,
      action: isDiskEmpty ? '' : action.replaceAll('TOPIC', status.topic),
      uploadErrorMessage: status.lastError?.message ?? '',
      readErrorMessage,
    });
    return Buffer.from(toBinary(PartitionTieringSchema, message));
  }

  #retentionText(partition: TopicPartition): string {
    const { retentionMs: ms, retentionBytes: bytes } = this.options.localRetention(partition);
    const limits = [
      ...(ms === undefined ? [] : [`local.retention.ms: ${quantityText(BigInt(ms), 'ms')}`]),
      ...(bytes === undefined ? [] : [`local.retention.bytes: ${quantityText(BigInt(bytes), 'B')}`]),
    ];
    return limits.length === 0 ? 'no limit' : limits.join(', ');
  }
}

function delayedUploads(delayed: readonly RemotePartitionStatus[]): readonly Plain<DelayedUploads>[] {
  const groups = new Map<Obstacle, { readonly needsStore: boolean; readonly partitions: TopicPartition[] }>();
  for (const status of delayed) {
    const reason = RETENTION_REASONS[status.reason];
    if (reason.kind === 'configured') continue;
    const obstacle = reason.kind === 'busy' ? BACKLOG : reason;
    const group = groups.get(obstacle) ?? { needsStore: reason.kind === 'store', partitions: [] };
    groups.set(obstacle, group);
    group.partitions.push(status);
  }
  return [...groups].map(([{ cause, action }, { needsStore, partitions }]) => ({
    cause,
    action,
    needsStore,
    partitions: summarize(partitions),
  }));
}

function summarizeRetained({ unexplained, unknown, turnedOff }: RetainedData) {
  return {
    unexplained: summarize(unexplained),
    unexplainedBytes: unexplained.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0),
    unknownTopicIds: [...unknown.keys()].sort().slice(0, TOPICS_MAX),
    unknownBytes: [...unknown.values()].reduce((sum, sizeBytes) => sum + sizeBytes, 0),
    retained: turnedOff
      .slice(0, TOPICS_MAX)
      .map(({ topic, partition, from, before }) => ({ topic, partition, startOffset: from, endOffset: before })),
  };
}

function summarize(partitions: readonly TopicPartition[]): Plain<PartitionSummary> {
  return {
    count: partitions.length,
    topics: [...new Set(partitions.map(({ topic }) => topic))].sort().slice(0, TOPICS_MAX),
  };
}
