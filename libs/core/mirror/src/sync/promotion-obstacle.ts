import type { MirrorStop } from '@milena/metadata';

/** What a promotion waits for. The `MirrorPromotionStatus` message explains the values. */
export interface PromotionObstacle {
  readonly waitingFor:
    'sync' | 'stopped-partition' | 'source-idle' | 'transactions' | 'catch-up' | 'group-offsets' | 'controller';
  readonly message: string;
}

/** One partition of a promotion, on both sides. Times are in milliseconds on one monotonic clock. */
export interface PromotedPartition {
  /** `topic-partition` */
  readonly name: string;
  readonly stop: MirrorStop | undefined;
  readonly source: {
    readonly endOffset: number;
    readonly lastStableOffset: number;
    /** When the coordinator first saw this end offset. */
    readonly unchangedSinceMs: number;
  };
  /** Undefined if the mirror partition has no leader that responds. */
  readonly mirror:
    | {
        readonly highWatermark: number;
        readonly logEndOffset: number;
        /** The source has confirmed at this time or later that the mirror is a prefix of its log. */
        readonly confirmedAtMs: number;
        readonly error: string;
      }
    | undefined;
}

/**
 * Returns what keeps partitions from becoming writable, or undefined if the source is idle and they are complete copies.
 * `readAtMs` is when the coordinator began to read the source's end offsets.
 */
export function promotionObstacle(
  partitions: readonly PromotedPartition[],
  { idleMs, readAtMs }: { readonly idleMs: number; readonly readAtMs: number },
): PromotionObstacle | undefined {
  const stopped = partitions.find(({ stop }) => stop !== undefined);
  if (stopped?.stop !== undefined) {
    const message = `Partition ${stopped.name} has stopped: ${stopped.stop.message}`;
    return { waitingFor: 'stopped-partition', message };
  }
  const busy = partitions.filter(({ source }) => readAtMs - source.unchangedSinceMs < idleMs);
  if (busy.length > 0) {
    const { name } = busy.reduce((a, b) => (b.source.unchangedSinceMs > a.source.unchangedSinceMs ? b : a));
    const message = `Partition ${name} of the source has not been idle for ${idleMs} ms yet. Its producers must be stopped, or its topic excluded from the link.`;
    return { waitingFor: 'source-idle', message };
  }
  const open = partitions.find(({ source }) => source.lastStableOffset !== source.endOffset);
  if (open !== undefined) {
    const message = `Partition ${open.name} of the source has an open transaction at offset ${open.source.lastStableOffset}.`;
    return { waitingFor: 'transactions', message };
  }
  const message = partitions.map(copyProblem).find((problem) => problem !== undefined);
  return message === undefined ? undefined : { waitingFor: 'catch-up', message };
}

function copyProblem({ name, source, mirror }: PromotedPartition): string | undefined {
  if (mirror === undefined) return `Partition ${name} has no leader that responds.`;
  const error = mirror.error === '' ? '' : ` Its last error: ${mirror.error}`;
  if (mirror.highWatermark !== source.endOffset || mirror.logEndOffset !== source.endOffset)
    return `Partition ${name} is mirrored up to offset ${mirror.highWatermark}, and the source ends at ${source.endOffset}.${error}`;
  // A source that was truncated and has grown again can have the same end offset, and other records.
  if (mirror.confirmedAtMs < source.unchangedSinceMs)
    return `The source has not confirmed yet that partition ${name} has its records.${error}`;
  return undefined;
}
