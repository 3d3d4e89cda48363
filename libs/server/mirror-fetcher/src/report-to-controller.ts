import type { MirrorPartitionReport } from '@milena/controller';
import type { MirrorStop } from '@milena/metadata';
import { isCheckpointDue } from '@milena/mirror';
import type { Offset } from '@milena/model';
import type { LinkContext } from './link-context';
import type { MirroredPartition } from './mirrored-partition';

/** Time for an accepted report to reach this broker's metadata. A fetch before that would only repeat the report. */
const METADATA_DELAY_MS = 1_000;
const CHECKPOINT_CHECK_MS = 5_000;

/**
 * Reports an event of a partition, which is not fetched meanwhile. Resolves to true if the controller has committed the
 * event and the partition still has the same source leader.
 */
export async function reportToController(
  link: LinkContext,
  mirrored: MirroredPartition,
  event: MirrorPartitionReport['event'],
): Promise<boolean> {
  const { source, leader } = mirrored;
  const { reporter, platform } = link.context;
  mirrored.heldUntilMs = Infinity;
  const reported = await reporter.report(leader, event);
  if (mirrored.source !== source) return false;
  if (reported.ok) mirrored.heldUntilMs = platform.clock.monotonicMs() + METADATA_DELAY_MS;
  else
    link.fail(mirrored, {
      ...reported.error,
      message: `failed to report to the controller: ${reported.error.message}`,
    });
  return reported.ok;
}

/** Has the controller stop a partition. With `followsTruncation`, the controller has it truncated instead. */
export function reportStop(link: LinkContext, mirrored: MirroredPartition, stop: Omit<MirrorStop, 'endOffset'>): void {
  const event = { kind: 'stop', stop: { ...stop, endOffset: mirrored.leader.logEndOffset } } as const;
  void reportToController(link, mirrored, event).then((isCommitted) => {
    if (!isCommitted) return;
    const facts = { link: link.link.name, ...mirrored.leader.topicPartition, ...event.stop };
    link.context.platform.logger.warn('mirror partition cannot continue the log of its source', facts);
  });
}

/** Reports that the source no longer has the mirrored records from `offset` on. */
export function reportTruncation(
  link: LinkContext,
  mirrored: MirroredPartition,
  offset: Offset,
  sourceStartOffset: number,
): void {
  const { logStartOffset, logEndOffset } = mirrored.leader;
  // The source cannot tell whether the truncation reaches further back than its log start offset.
  const deleted =
    Math.min(offset, sourceStartOffset) > logStartOffset
      ? ` It has also deleted the offsets below ${sourceStartOffset}, which the mirror deletes when it continues.`
      : '';
  const message = `The source no longer has the mirrored offsets ${offset} to ${logEndOffset - 1}.${deleted}`;
  reportStop(link, mirrored, { reason: 'source-truncated', offset, message });
}

/** Reports that the source may have removed tombstones or transaction markers from the records that follow the log. */
export function reportExpiredTombstones(link: LinkContext, mirrored: MirroredPartition): void {
  const { logEndOffset: offset } = mirrored.leader;
  const message = `The source has compacted records after offset ${offset - 1} while the mirror was behind for about delete.retention.ms or longer. Continuing could retain deleted keys, and show aborted records as committed.`;
  reportStop(link, mirrored, { reason: 'tombstones-expired', offset, message });
}

/** Reports a checkpoint if one is due. The partition is fetched meanwhile, and a later call repeats a failed report. */
export function reportCheckpoint({ context }: LinkContext, mirrored: MirroredPartition, nowMs: number): void {
  // The report would replace the one for which a held partition waits.
  if (mirrored.heldUntilMs > nowMs || nowMs - mirrored.checkpointCheckedMs < CHECKPOINT_CHECK_MS) return;
  mirrored.checkpointCheckedMs = nowMs;
  const known = mirrored.tombstoneKnowledge();
  if (!isCheckpointDue(known)) return;
  const checkpoint = { atMs: known.completeAtMs, offset: mirrored.leader.highWatermark, isAccepted: false };
  void context.reporter.report(mirrored.leader, { kind: 'checkpoint', checkpoint }).then(() => undefined);
}
