// Planted bugs in recovery points. README.md describes the format.
import type { PatchedBug } from '../apply-patches.ts';

const backup: (bug: string, ...patches: PatchedBug['patches']) => PatchedBug = (bug, ...patches) => ({
  bug: `backup: ${bug}`,
  profile: 'backup',
  patches,
});

export const BACKUP_BUGS: PatchedBug[] = [
  backup('a point takes the offsets after the records', {
    file: 'make-point.ts',
    find: 'const entries = pointEntries(',
    insert: 'Object.assign(offsets, await takeOffsets(context, before, 0)); if (!offsets.ok) return offsets;',
  }),
  backup('a point does not wait for the upload of a tiered partition', {
    file: 'record-uploads.ts',
    find: 'partition.tiering.uploadOffset >= upload.endOffset',
    replace: 'partition.tiering.uploadOffset >= 0',
  }),
  backup('a point does not wait for an open transaction', {
    file: 'record-uploads.ts',
    find: "partition.readableEnd('committed') < upload.endOffset",
    replace: 'false',
  }),
  backup(
    'a backup is continued although the log has lost a tombstone',
    { file: 'continued-segments.ts', find: 'log.purgeOffset > endOffset', replace: 'false' },
    {
      file: 'upload-compacted.ts',
      find: 'log.purgeOffset > purgeOffsetMax',
      replace: 'log.purgeOffset < purgeOffsetMax - 1e9',
    },
  ),
  backup('a point ignores that a log start has passed its offsets', {
    file: 'make-point.ts',
    find: '!hasDeletedRecords(first.value.partitions.values(), before)',
    replace: 'first.ok',
  }),
  backup('garbage does not wait for the next point', {
    file: 'object-deleter.ts',
    find: 'backup.holdGarbage()',
    replace: '() => false',
  }),
  backup('the sweep deletes the backup segments of older points', {
    file: 'point-catalog.ts',
    find: 'this.#segments.has(key)',
    replace: 'this.#segments.get(key) === this.names.at(-1)',
  }),
];
