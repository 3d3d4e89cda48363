import { compareLogEnds, failure, offset, success, type OffsetAndEpoch, type Result } from '@milena/model';
import { isAheadOfRecovery } from '@milena/raft';
import type { InspectedLog } from './inspect-log';

/** The lost voters may have elected leaders that no remaining node saw, and no epoch may have two leaders. */
const EPOCH_STEP = 100_000;
/** Broker epochs, zxids and ZooKeeper session ids are offsets, so the offsets of lost records must not be used again. */
const OFFSET_STEP = 10_000_000_000;

/** The plan of a quorum recovery (decision 24). */
export interface RecoveryPlan {
  /** The log whose metadata the recovered quorum starts with. */
  readonly source: InspectedLog;
  /** The logs that have, or once had, records that the source lacks. */
  readonly abandoned: readonly InspectedLog[];
  /** Offset and epoch at which the log of the recovered quorum starts. */
  readonly start: OffsetAndEpoch;
}

/**
 * Plans a recovery from the most complete of the logs, or from that of node `sourceNodeId`. Fails if a log belongs to
 * another cluster, or if there is no record to recover.
 */
export function planRecovery(
  clusterId: string,
  logs: readonly InspectedLog[],
  sourceNodeId?: number,
): Result<RecoveryPlan> {
  const foreign = logs.find((log) => log.clusterId !== clusterId);
  if (foreign !== undefined) {
    return failure(
      'INCONSISTENT_CLUSTER_ID',
      `${foreign.logDir} belongs to cluster ${foreign.clusterId}, but this controller is formatted for cluster ${clusterId}`,
    );
  }
  const [source] = logs
    .filter(({ nodeId, end }) => end.offset > 0 && nodeId === (sourceNodeId ?? nodeId))
    .sort((left, right) => compareLogEnds(right.end, left.end));
  if (source === undefined) {
    const owner = sourceNodeId === undefined ? 'any node' : `node ${sourceNodeId}`;
    return failure('INVALID_REQUEST', `no readable metadata log of ${owner} was given with --from`);
  }
  const abandoned = logs.filter((log) => !contains(source, log));
  const start = {
    offset: offset(Math.max(...logs.map(({ end, committed }) => Math.max(end.offset, committed))) + OFFSET_STEP),
    epoch: Math.max(...logs.map(({ quorumEpoch }) => quorumEpoch)) + EPOCH_STEP,
  };
  return success({ source, abandoned, start });
}

/** Whether `source` has every committed record that `log` has or once had. */
function contains(source: InspectedLog, { logId, end, committed }: InspectedLog): boolean {
  if (logId !== undefined && source.logId !== undefined && logId !== source.logId) return false;
  if (isAheadOfRecovery(source.recoveries, end)) return false;
  return compareLogEnds(end, source.end) <= 0 && committed <= source.end.offset;
}
