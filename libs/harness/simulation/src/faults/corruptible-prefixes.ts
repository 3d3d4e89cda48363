import { MalformedInput } from '@milena/bytes';
import type { MemoryDisk } from '@milena/platform/testing';
import { COMMITTED_MARK_FILE, decodeCommittedMark, QUORUM_STATE_FILE } from '@milena/raft-driver';
import { batchesOf } from '@milena/record-batch';
import { snapshotNamed } from '../read-snapshot';

/** The prefix of a file that will not change any more. */
export interface CorruptiblePrefix {
  readonly path: string;
  readonly sizeInBytes: number;
  /** The content of the entire file. */
  readonly content: Buffer;
}

/**
 * Returns the parts of a voter's files that may be corrupted: its snapshots, and its log up to the committed mark.
 * Corruption after the mark would look like a torn write. Includes quorum-state only if no process is running, because
 * a process reads it just once.
 */
export function corruptiblePrefixes(
  disk: MemoryDisk,
  dir: string,
  { isInUse }: { readonly isInUse: boolean },
): readonly CorruptiblePrefix[] {
  const names = disk.listDurable(dir);
  // Read the durable mark: what a running process wrote since may be lost in a power loss.
  const mark = decodeCommittedMark(disk.readDurable(`${dir}/${COMMITTED_MARK_FILE}`) ?? Buffer.alloc(0));
  return names.flatMap((name) => {
    const path = `${dir}/${name}`;
    const content = disk.readDurable(path);
    // A running process may have deleted the file without having synced the directory yet.
    if (content === undefined || !disk.exists(path)) return [];
    const named = snapshotNamed(name);
    const isIntact = (name === QUORUM_STATE_FILE && !isInUse) || (named?.isComplete === true && named.endOffset > 0);
    const sizeInBytes = isIntact ? content.length : name.endsWith('.log') ? committedBytes(content, mark) : 0;
    return sizeInBytes === 0 ? [] : [{ path, sizeInBytes, content }];
  });
}

function committedBytes(content: Buffer, mark: number): number {
  let size = 0;
  try {
    for (const { header } of batchesOf(content)) {
      if (header.lastOffset >= mark) break;
      size += header.sizeInBytes;
    }
  } catch (error) {
    // Nothing after a torn write is committed.
    if (!(error instanceof MalformedInput)) throw error;
  }
  return size;
}
