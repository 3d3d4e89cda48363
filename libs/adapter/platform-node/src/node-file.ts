import { closeSync, fdatasync, fstatSync, ftruncateSync, read, readSync, writeSync } from 'node:fs';
import { promisify } from 'node:util';
import { DiskError, type DiskFile } from '@milena/platform';
import { diskCall, diskError } from './disk-call';

const fdatasyncInThread = promisify(fdatasync);

/** The `DiskFile` implementation for an operating system file descriptor. */
export class NodeFile implements DiskFile {
  #open = true;
  #callsInFlight = 0;

  constructor(
    readonly path: string,
    readonly descriptor: number,
  ) {}

  size(): number {
    return this.#call('size', () => fstatSync(this.descriptor).size);
  }

  cachedFrom(): number {
    return 0;
  }

  pread(target: Buffer, position: number): number {
    return this.#call('pread', () => {
      let done = 0;
      while (done < target.length) {
        const count = readSync(this.descriptor, target, done, target.length - done, position + done);
        if (count === 0) break;
        done += count;
      }
      return done;
    });
  }

  peek(target: Buffer, position: number): number {
    return this.pread(target, position);
  }

  async read(target: Buffer, position: number): Promise<number> {
    this.#checkOpen('read');
    this.#callsInFlight += 1;
    try {
      let done = 0;
      while (done < target.length) {
        const count = await this.#readInThread(target.subarray(done), position + done);
        if (count === 0) break;
        done += count;
      }
      return done;
    } finally {
      this.#callsInFlight -= 1;
      this.#closeWhenIdle();
    }
  }

  #readInThread(target: Buffer, position: number): Promise<number> {
    return new Promise((resolve, reject) => {
      read(this.descriptor, target, 0, target.length, position, (error, count) => {
        if (error === null) resolve(count);
        else reject(diskError(error, this.path, 'read'));
      });
    });
  }

  pageCache(): undefined {
    return undefined;
  }

  pwrite(source: Uint8Array, position: number): void {
    this.#call('pwrite', () => {
      let done = 0;
      while (done < source.length) {
        done += writeSync(this.descriptor, source, done, source.length - done, position + done);
      }
    });
  }

  truncate(size: number): void {
    this.#call('truncate', () => ftruncateSync(this.descriptor, size));
  }

  close(): void {
    if (!this.#open) return;
    this.#open = false;
    this.#closeWhenIdle();
  }

  async fdatasync(): Promise<void> {
    this.#checkOpen('fdatasync');
    this.#callsInFlight += 1;
    try {
      await fdatasyncInThread(this.descriptor);
    } catch (error) {
      throw diskError(error, this.path, 'fdatasync');
    } finally {
      this.#callsInFlight -= 1;
      this.#closeWhenIdle();
    }
  }

  /**
   * Closes the descriptor only when no sync or read is in flight. The OS reuses descriptor numbers, so a queued call could
   * otherwise hit a different file.
   */
  #closeWhenIdle(): void {
    if (!this.#open && this.#callsInFlight === 0) diskCall('close', this.path, () => closeSync(this.descriptor));
  }

  #checkOpen(operation: string): void {
    if (!this.#open) throw new DiskError('EBADF', this.path, operation);
  }

  #call<T>(operation: string, call: () => T): T {
    this.#checkOpen(operation);
    return diskCall(operation, this.path, call);
  }
}
