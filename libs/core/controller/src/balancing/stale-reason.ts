import type { BalanceMove, MetadataImage } from '@milena/metadata';
import { isSameList } from '@milena/model';
import { targetReplicas } from '../partitions/reassignment';
import { acceptsMoves } from './placement-limits';

/** Why a move that has not started must never start; undefined if it is still valid. */
export function staleReason(image: MetadataImage, { topicId, partition, from, to }: BalanceMove): string | undefined {
  const state = image.partition(topicId, partition);
  if (state === undefined) return 'the partition does not exist';
  const current = targetReplicas(state);
  if (!isSameList(current, from)) return `its replicas are ${current.join()}, not ${from.join()}`;
  const closed = to.find((id) => !from.includes(id) && !acceptsMoves(image, id));
  return closed === undefined ? undefined : `broker ${closed} is cordoned, in maintenance mode or not registered`;
}
