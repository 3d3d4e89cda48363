import { failure, success, type Result } from '@milena/model';
import type { MultiRequest, TransactionStep } from '@milena/zookeeper';
import { CONTROLLER_EPOCH_PATH } from '../kafka-paths';
import type { WriteGroup } from './write-group';

/** Size limits of one multi request. */
export interface MultiLimits {
  /** Size at which a new multi is started: a few milliseconds of work for ZooKeeper, which runs requests serially. */
  readonly bytes: number;
  /** Hard size limit. ZooKeeper's `jute.maxbuffer` must hold both the request and its transaction record. */
  readonly bytesMax: number;
}

/** Limits for ZooKeeper's default `jute.maxbuffer`, with a margin for what ZooKeeper adds to a request. */
const MULTI_LIMITS: MultiLimits = { bytes: 128 * 1024, bytesMax: 1000 * 1024 };

/** Upper bound on the size of the headers and numeric fields of one multi operation. */
const STEP_BYTES = 64;

/**
 * Packs write groups, in order, into as few multi requests as possible. Each starts with a version check on
 * /controller_epoch, which fences a deposed controller. Fails with MESSAGE_TOO_LARGE, before anything is written, if
 * one group exceeds the hard limit.
 */
export function intoMultis(
  groups: Iterable<WriteGroup>,
  epochVersion: number,
  { bytes, bytesMax }: MultiLimits = MULTI_LIMITS,
): Result<readonly MultiRequest[]> {
  const multis: TransactionStep[][] = [];
  let size = Infinity;
  for (const group of groups) {
    if (group.length === 0) continue;
    const added = group.reduce((sum, step) => sum + bytesOf(step), 0);
    if (added + STEP_BYTES > bytesMax) {
      return failure(
        'MESSAGE_TOO_LARGE',
        `${group[0]?.path}: write of ${added} bytes exceeds the ZooKeeper request size limit`,
      );
    }
    if (size + added > bytes) {
      multis.push([{ operation: 'check', path: CONTROLLER_EPOCH_PATH, version: epochVersion }]);
      size = STEP_BYTES;
    }
    multis.at(-1)?.push(...group);
    size += added;
  }
  return success(multis.map((steps) => ({ operation: 'multi', steps })));
}

function bytesOf(step: TransactionStep): number {
  const named = STEP_BYTES + step.path.length;
  if (step.operation === 'delete' || step.operation === 'check') return named;
  const data = named + (step.data?.length ?? 0);
  if (step.operation === 'setData') return data;
  return step.acl.reduce((sum, { scheme, id }) => sum + STEP_BYTES + scheme.length + id.length, data);
}
