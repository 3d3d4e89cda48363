import { offset } from '@milena/model';
import { isCheckpointDue, mayHaveExpired, type TombstoneKnowledge } from './tombstone-safety';

const HOUR_MS = 3_600_000;
const NOW_MS = 100 * HOUR_MS;
const ago = (hours: number) => NOW_MS - hours * HOUR_MS;
const checkpoint = (hours: number, at = 10, isAccepted = false) => ({
  atMs: ago(hours),
  offset: offset(at),
  isAccepted,
});
const NEW_LEADER: TombstoneKnowledge = {
  createdAtMs: 0,
  checkpoint: undefined,
  completeAtMs: -Infinity,
  logEndOffset: offset(10),
  isCompacted: true,
  deleteRetentionMs: 24 * HOUR_MS,
};

it.each<[string, Partial<TombstoneKnowledge>, { expired: boolean; due: boolean }]>([
  ['knows nothing', {}, { expired: true, due: false }],
  ['continues a first copy', { createdAtMs: ago(20) }, { expired: false, due: false }],
  ['continues a first copy that takes too long', { createdAtMs: ago(22) }, { expired: true, due: false }],
  ['has a recent checkpoint', { checkpoint: checkpoint(7) }, { expired: false, due: false }],
  ['lacks records of the checkpoint', { checkpoint: checkpoint(1, 11) }, { expired: true, due: false }],
  ['has caught up', { checkpoint: checkpoint(5), completeAtMs: NOW_MS }, { expired: false, due: false }],
  ['has an old checkpoint', { checkpoint: checkpoint(7), completeAtMs: NOW_MS }, { expired: false, due: true }],
  ['is at the limit of the retention', { createdAtMs: NOW_MS - 0.9 * 24 * HOUR_MS }, { expired: false, due: false }],
  ['is at the interval', { checkpoint: checkpoint(6), completeAtMs: NOW_MS }, { expired: false, due: false }],
  [
    'was complete when it was accepted',
    { checkpoint: checkpoint(50, 0, true), completeAtMs: ago(50) },
    { expired: false, due: false },
  ],
  ['is not compacted', { isCompacted: false, completeAtMs: NOW_MS }, { expired: false, due: false }],
  ['is empty, without any retention', { completeAtMs: NOW_MS, deleteRetentionMs: 0 }, { expired: false, due: true }],
  ['is behind since an acceptance', { checkpoint: checkpoint(50, 0, true) }, { expired: false, due: false }],
  [
    'has caught up since an acceptance',
    { checkpoint: checkpoint(1, 0, true), completeAtMs: NOW_MS },
    { expired: false, due: true },
  ],
  ['fell behind again', { checkpoint: checkpoint(50, 0, true), completeAtMs: ago(30) }, { expired: true, due: true }],
])('decides for a partition that %s', (_name, change, expected) => {
  const known = { ...NEW_LEADER, ...change };
  expect({ expired: mayHaveExpired(known, NOW_MS + 0.5), due: isCheckpointDue(known) }).toEqual(expected);
});
