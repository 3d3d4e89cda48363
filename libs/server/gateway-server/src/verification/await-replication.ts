import type { Plain } from '@milena/cluster-protocol';
import type { Failure, Result } from '@milena/model';
import type { ReadChecksumsResponse } from '@milena/proto/broker/replica_checksums';

const POLL_MS = 200;

type ReplicaEnd = Pick<Plain<ReadChecksumsResponse>, 'highWatermark' | 'logEndOffset'>;

/**
 * Waits until every replica has committed the records that any replica has now, because only committed records are
 * compared. Returns the error of each replica that has not after `waitMs`, by broker id. Ignores a replica whose read fails.
 */
export async function awaitReplication(
  brokerIds: readonly number[],
  readEnd: (brokerId: number) => Promise<Result<ReplicaEnd>>,
  {
    waitMs,
    sleep,
  }: { readonly waitMs: (brokerId: number) => number; readonly sleep: (ms: number) => Promise<unknown> },
): Promise<ReadonlyMap<number, Failure>> {
  for (let target = Infinity, waitedMs = 0; ; waitedMs += POLL_MS) {
    const responses = await Promise.all(brokerIds.map(async (id) => ({ id, end: await readEnd(id) })));
    const replicas = responses.flatMap(({ id, end }) => (end.ok ? [{ id, ...end.value }] : []));
    // A change of leader can truncate the longest log.
    target = Math.min(target, Math.max(...replicas.map(({ logEndOffset }) => logEndOffset)));
    const behind = replicas.filter(({ highWatermark }) => highWatermark < target);
    if (behind.every(({ id }) => waitedMs >= waitMs(id))) {
      const errorOf = ({ highWatermark, logEndOffset }: ReplicaEnd): Failure => ({
        code: 'REPLICA_NOT_AVAILABLE',
        message:
          `the replica is stuck or far behind: its log ends at offset ${logEndOffset}, ` +
          `and its high watermark ${highWatermark} has not reached ${target}`,
      });
      return new Map(behind.map((each) => [each.id, errorOf(each)]));
    }
    await sleep(POLL_MS);
  }
}
