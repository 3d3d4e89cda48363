// Controls failing-disk.c, which is preloaded into processes: injects disk faults and reads which calls failed.
import {
  closeSync,
  existsSync,
  openSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
  writeSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { failingDisk } from '../prerequisites.ts';

/** The errno name of each kind of fault. */
export const codeOf = { full: 'ENOSPC', sync: 'EIO' };

export class FailingDisk {
  #control = join(tmpdir(), `milena-failing-disk-${process.pid}`);
  #report = `${this.#control}.report`;

  /** Environment variables that the affected processes need. */
  get environment() {
    return { LD_PRELOAD: failingDisk(), FAILING_DISK: this.#control };
  }

  /**
   * From now on files whose path begins with `prefix` cannot grow (`full`), fail their next sync (`sync`), or block
   * their syncs (`hang`) or writes (`halt`) until `heal`.
   */
  fail(kind: string, prefix: string) {
    rmSync(this.#report, { force: true });
    writeFileSync(`${this.#control}.new`, `${kind} ${prefix}\n`);
    renameSync(`${this.#control}.new`, this.#control);
  }

  heal() {
    rmSync(this.#control, { force: true });
  }

  remove() {
    this.heal();
    rmSync(this.#report, { force: true });
  }

  /** Calls that failed, and syncs after a failed one, in order; `from` is the first position that was not synced. */
  calls() {
    if (!existsSync(this.#report)) return [];
    return readFileSync(this.#report, 'utf8')
      .split('\n')
      .slice(0, -1)
      .map((line) => {
        const [pid, call, error, from, ...path] = line.split(' ');
        return { pid: Number(pid), call: call!, hasFailed: error !== '0', from: Number(from), path: path.join(' ') };
      });
  }
}

/** Simulates page cache eviction after a failed fsync by zeroing the unsynced bytes. Returns their number. */
export function forget({ path, from }: { path: string; from: number }) {
  if (from < 0 || !existsSync(path) || !statSync(path).isFile()) return 0;
  const bytes = Math.max(0, statSync(path).size - from);
  const descriptor = openSync(path, 'r+');
  writeSync(descriptor, Buffer.alloc(bytes), 0, bytes, from);
  closeSync(descriptor);
  return bytes;
}
