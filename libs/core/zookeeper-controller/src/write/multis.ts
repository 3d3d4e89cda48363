import { failure, success, type Result } from '@milena/model';
import type { MultiRequest, TransactionStep } from '@milena/zookeeper';
import { CONTROLLER_EPOCH_PATH } from '../kafka-paths';
import type { WriteGroup } from './write-group';

/** How much one multi holds. */
export interface MultiLimits {
  /** Bytes at which the next multi begins: some milliseconds of work for ZooKeeper, which does one after the other. */
  readonly bytes: number;
  /** Bytes that no request may reach: ZooKeeper's `jute.maxbuffer`, which its own record of a multi must fit in too. */
  readonly bytesMax: number;
}

/** ZooKeeper's defaults, with room for what it adds to a request. */
const MULTI_LIMITS: MultiLimits = { bytes: 128 * 1024, bytesMax: 1000 * 1024 };

/** Headers and numbers of a step, more than there are. */
const STEP_BYTES = 64;

/**
 * Puts writes into as few multis as may be, in order. Each begins with a check that /controller_epoch still has the version
 * this controller gave it: a deposed one changes nothing. MESSAGE_TOO_LARGE when steps that belong together do not fit into
 * any, before anything is written.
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
      return failure('MESSAGE_TOO_LARGE', `${group[0]?.path}: ${added} bytes are more than ZooKeeper takes at once`);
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
