// Planted bugs in the writer thread of a log directory, and in what waits for it. README.md describes the format.
import type { PatchedBug } from '../apply-patches.ts';

export const WRITER_BUGS: PatchedBug[] = [
  {
    bug: 'writer: acknowledgement before the write',
    profile: 'cluster',
    writes: 'queued',
    patches: [
      {
        file: 'partition-leader.ts',
        after: 'waitsForIsr ? replica.highWatermark :',
        find: 'replica.acknowledged.offset',
        replace: 'replica.log.logEndOffset',
      },
    ],
  },
  {
    bug: 'writer: response to a duplicate before the write of its original',
    profile: 'cluster',
    writes: 'queued',
    patches: [
      {
        file: 'append-to-partitions.ts',
        find: 'reached < endOffset',
        replace: 'reached < endOffset && !(isDuplicate && partition.log.writtenOffset < endOffset)',
      },
    ],
  },
  {
    bug: 'writer: a leader commits unwritten records',
    profile: 'cluster',
    writes: 'queued',
    patches: [
      {
        file: 'partition-leader.ts',
        find: 'this.replica.acknowledged.offset',
        replace: 'this.replica.log.logEndOffset',
      },
    ],
  },
  {
    bug: 'writer: a follower confirms unwritten records',
    profile: 'cluster',
    writes: 'queued',
    patches: [
      {
        file: 'acknowledged-end.ts',
        after: 'this.#syncing !== undefined ||',
        find: 'this.log.writtenOffset === this.log.logEndOffset',
        replace: 'true',
      },
    ],
  },
  {
    bug: 'writer: fdatasync overtakes queued writes',
    profile: 'cluster',
    writes: 'queued',
    patches: [
      {
        file: 'queued-file.ts',
        find: 'await changes.barrier((aside) => aside.firstOf(this.node))',
        insert: 'if (this.slot.file !== undefined) return this.owner.runSync(() => this.#opened().fdatasync());',
      },
    ],
  },
  {
    bug: 'writer: a chunk of the buffer is reused before it is written',
    profile: 'cluster',
    writes: 'queued',
    patches: [
      // The checkers must find it without the assertion.
      { file: 'write-buffer.ts', find: '(reused?.unwrittenBytes ?? 0) === 0', replace: 'true' },
      { file: 'write-buffer.ts', find: '(chunks[0]?.lastSequence ?? 0) <= written', replace: 'true' },
    ],
  },
  {
    bug: 'writer: a write without space counts as written',
    profile: 'cluster',
    writes: 'queued',
    patches: [
      {
        file: 'change-queue.ts',
        find: "if (change.kind === 'close' || change.kind === 'removeDirectory')",
        insert: "if (change.kind === 'pwrite' && error.isOutOfSpace) return this.#finish(queued);",
      },
    ],
  },
];
