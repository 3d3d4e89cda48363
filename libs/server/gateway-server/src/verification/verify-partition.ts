import type { Plain } from '@milena/cluster-protocol';
import { offset, type Failure, type Offset, type Result } from '@milena/model';
import type { ReadChecksumsResponse } from '@milena/proto/broker/replica_checksums';
import { compareReplicas, type ReplicaProblem } from './compare-replicas';

const PROBLEMS_MAX = 100;

/** How far one replica has been checked. */
interface ReplicaProgress {
  readonly brokerId: number;
  from: number;
  upTo: Offset;
  /** The high watermark in the first response, so that the check ends although producers keep writing. */
  end: number;
  bytes: number;
  error?: Failure;
  /** The latest problem, which the next one extends if they are adjacent. */
  latest?: { -readonly [Field in keyof ReplicaProblem]: ReplicaProblem[Field] };
}

/**
 * Reads all replicas of a partition once, side by side, and compares them. It holds one response per replica at a time.
 * A replica whose read fails is left out from there on.
 */
export async function verifyPartition(
  brokerIds: readonly number[],
  read: (brokerId: number, from: Offset) => Promise<Result<Plain<ReadChecksumsResponse>>>,
) {
  const start = { from: 0, upTo: offset(0), end: Infinity, bytes: 0 };
  const replicas = brokerIds.map((brokerId): ReplicaProgress => ({ brokerId, ...start }));
  const found = { replicas, problems: [] as ReplicaProblem[], problemCount: 0 };
  const parts = new Map<number, Plain<ReadChecksumsResponse>>();

  function report(problem: ReplicaProblem): void {
    const replica = replicas.find(({ brokerId }) => brokerId === problem.brokerId);
    if (replica === undefined) return;
    const { latest } = replica;
    const isSame = latest?.reason === problem.reason && latest.segmentBaseOffset === problem.segmentBaseOffset;
    if (isSame && problem.from <= latest.upTo) return void (latest.upTo = Math.max(latest.upTo, problem.upTo));
    replica.latest = { ...problem };
    if (++found.problemCount <= PROBLEMS_MAX) found.problems.push(replica.latest);
  }

  async function advance(replica: ReplicaProgress): Promise<void> {
    const { brokerId } = replica;
    parts.delete(brokerId);
    if (replica.upTo >= replica.end || replica.error !== undefined) return;
    const response = await read(brokerId, replica.upTo);
    if (!response.ok) return void (replica.error = response.error);
    const part = response.value;
    if (replica.end === Infinity) [replica.from, replica.end] = [part.startOffset, part.highWatermark];
    const { segmentBaseOffset } = part;
    for (const { startOffset, endOffset, reason } of part.corruptRanges)
      report({ kind: 'corrupt', brokerId, segmentBaseOffset, from: startOffset, upTo: endOffset, reason });
    replica.bytes += part.checkedBytes;
    if (part.endOffset <= replica.upTo) return void (replica.end = replica.upTo);
    replica.upTo = offset(part.endOffset);
    parts.set(brokerId, part);
  }

  for (let from = 0; ;) {
    await Promise.all(replicas.filter(({ upTo }) => upTo <= from).map(advance));
    if (parts.size === 0) return found;
    const upTo = Math.min(...[...parts.values()].map((part) => part.endOffset));
    compareReplicas(parts, { from, upTo }).forEach(report);
    from = upTo;
  }
}
