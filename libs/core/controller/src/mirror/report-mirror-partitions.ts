import { isReadOnlyMirror, type MetadataImage, type MirrorStop } from '@milena/metadata';
import { followsSource } from '@milena/mirror';
import { failure, NO_OFFSET, success, unreachable, type Offset } from '@milena/model';
import { checkBrokerEpoch } from '../cluster/check-broker-epoch';
import type { Decision } from '../decision';
import { batchDecision, mirrorDecision, retainedMessage, topicLabel, type Outcome } from './mirror-decision';
import { partitionRecord, partitionState, safeSum, truncationRecords, type PartitionKey } from './mirror-records';
import type { MirrorBatchResponse, MirrorPartitionReport, ReportMirrorPartitionsRequest } from './mirror-requests';

/** The highest epoch of a mirrored batch. Epochs have 31 bits, and elections and quorum recoveries need the rest. */
const SOURCE_EPOCH_MAX = 2_000_000_000;

/**
 * Decides the reports of the leader of mirror partitions. A repeated report changes nothing. A report fails with:
 * - UNKNOWN_TOPIC_OR_PARTITION if the partition does not exist, or is not a read-only mirror (except for a cutover);
 * - FENCED_LEADER_EPOCH if the sender does not lead it in that epoch, as after a report that has raised the epoch;
 * - INVALID_REQUEST for an epoch near 2^31, with which the partition cannot be mirrored.
 */
export function reportMirrorPartitions(
  image: MetadataImage,
  request: ReportMirrorPartitionsRequest,
  wallMs: number,
): Decision<MirrorBatchResponse> {
  const sender = checkBrokerEpoch(image, request);
  if (!sender.ok) return mirrorDecision([], sender);
  const keyOf = ({ topicId, partition }: MirrorPartitionReport): string => `${topicId}-${partition}`;
  return batchDecision(request.reports, keyOf, (report) => {
    const { topicId, partition: partitionId, leaderEpoch } = report;
    const partition = image.partition(topicId, partitionId);
    const label = `partition ${partitionId} of ${topicLabel(image, topicId)}`;
    if (partition === undefined || !(report.event.kind === 'cutover' || isReadOnlyMirror(image.mirrorTopic(topicId))))
      return failure('UNKNOWN_TOPIC_OR_PARTITION', `${label} is not a read-only mirror`);
    if (partition.leader !== request.brokerId || partition.leaderEpoch !== leaderEpoch)
      return failure(
        'FENCED_LEADER_EPOCH',
        `${label} has leader ${partition.leader} in epoch ${partition.leaderEpoch}`,
      );
    return decideEvent(image, report, wallMs);
  });
}

function decideEvent(image: MetadataImage, report: MirrorPartitionReport, wallMs: number): Outcome {
  const { event } = report;
  const key = { topicId: report.topicId, partitionId: report.partition };
  switch (event.kind) {
    case 'raise-epoch':
      if (event.epoch > SOURCE_EPOCH_MAX)
        return failure('INVALID_REQUEST', `the source's leader epoch ${event.epoch} is above ${SOURCE_EPOCH_MAX}`);
      return success(
        event.epoch > report.leaderEpoch ? [{ type: 'PartitionChangeRecord', ...key, leaderEpoch: event.epoch }] : [],
      );
    case 'stop':
      return stopped(image, key, event.stop, wallMs);
    case 'checkpoint': {
      const { checkpoint } = event;
      const isNewer = checkpoint.atMs > (partitionState(image, key).checkpoint?.atMs ?? -1);
      return success(isNewer ? [partitionRecord(image, key, { checkpoint })] : []);
    }
    case 'missed':
      return missed(image, key, event, wallMs);
    case 'cutover': {
      const { cutover } = partitionState(image, key);
      if (cutover?.mirrorStableOffset !== NO_OFFSET) return success([]);
      const exact = { ...cutover, mirrorEndOffset: event.endOffset, mirrorStableOffset: event.stableOffset };
      return success([partitionRecord(image, key, { cutover: exact })]);
    }
    default:
      return unreachable(event);
  }
}

function stopped(image: MetadataImage, key: PartitionKey, stop: MirrorStop, wallMs: number): Outcome {
  if (partitionState(image, key).stop !== undefined) return success([]);
  const topic = image.mirrorTopic(key.topicId);
  const isFetching = topic !== undefined && followsSource({ mirror: topic });
  if (stop.reason === 'source-truncated' && isFetching && image.mirrorLink(topic.linkId)?.settings.followsTruncation)
    return success(truncationRecords(image, key, stop, wallMs));
  return success([partitionRecord(image, key, { stop: { ...stop, message: retainedMessage(stop.message) } })]);
}

function missed(
  image: MetadataImage,
  key: PartitionKey,
  { startOffset, endOffset }: { readonly startOffset: Offset; readonly endOffset: Offset },
  lastLossAtMs: number,
): Outcome {
  const before = partitionState(image, key);
  const uncounted = endOffset - Math.max(startOffset, before.missedEndOffset);
  if (endOffset <= before.missedEndOffset) return success([]);
  if (uncounted <= 0) return success([partitionRecord(image, key, { missedEndOffset: endOffset })]);
  const missedOffsetCount = safeSum(before.missedOffsetCount, uncounted);
  return success([partitionRecord(image, key, { missedOffsetCount, missedEndOffset: endOffset, lastLossAtMs })]);
}
