import { constants } from 'node:os';
import type { DiskFile, PageCache } from '@milena/platform';
import type { NodeFile } from '../node-file';
import type { SystemCalls } from './system-calls';

/** The `PageCache` of Linux, for the files of `nodeDisk`. */
export class LinuxPageCache implements PageCache {
  readonly pageBytes: number;
  readonly #isUsable = new WeakMap<DiskFile, boolean>();
  readonly #byte = Buffer.alloc(1);

  constructor(private readonly calls: SystemCalls) {
    this.pageBytes = calls.pageBytes;
  }

  has(file: DiskFile, position: number, length: number): boolean {
    if (length <= 0) return true;
    const pages = Math.ceil((position + length) / this.pageBytes) - Math.floor(position / this.pageBytes);
    if (this.calls.cachedPages(descriptorOf(file), position, length) !== pages) return false;
    return this.#isUsable.get(file) ?? this.#prepare(file, position);
  }

  peek(file: DiskFile, target: Buffer, position: number): boolean {
    return this.calls.readWithoutWaiting(descriptorOf(file), target, position) === target.length;
  }

  send(file: DiskFile, socket: number, position: number, length: number): number {
    return Math.max(0, this.calls.sendfile(socket, descriptorOf(file), position, length));
  }

  /**
   * An update of the access time waits for the journal. A file system that rejects RWF_NOWAIT, such as a remote one, may
   * wait even for a cached byte.
   */
  #prepare(file: DiskFile, position: number): boolean {
    const { calls } = this;
    const descriptor = descriptorOf(file);
    const isUsable =
      calls.keepAccessTime(descriptor) === 0 &&
      (calls.readWithoutWaiting(descriptor, this.#byte, position) >= 0 || calls.errno() === constants.errno.EAGAIN);
    this.#isUsable.set(file, isUsable);
    return isUsable;
  }
}

function descriptorOf(file: DiskFile): number {
  return (file as NodeFile).descriptor;
}
