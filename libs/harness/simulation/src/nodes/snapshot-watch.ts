import type { Disk } from '@milena/platform';
import type { SnapshotContents } from '../checkers/snapshot-contents';
import { snapshotNamed } from '../read-snapshot';
import type { World } from '../world';

/** Options of `SnapshotWatch`. */
export interface SnapshotWatchOptions {
  readonly world: World;
  readonly host: string;
  /** The directory of the metadata log. */
  readonly dir: string;
  readonly contents: SnapshotContents;
}

/** Checks the snapshots on one node's disk, across restarts. */
export class SnapshotWatch {
  /** True from the rename of a fetched snapshot until the node has loaded it. */
  #isInstalling = false;

  constructor(private readonly options: SnapshotWatchOptions) {}

  /** Checks a file that is about to be renamed, if it is a new snapshot. */
  renames(disk: Disk, path: string): void {
    const { host, contents, world } = this.options;
    const named = snapshotNamed(path);
    if (named?.origin === undefined) return;
    contents.check(host, path, contentOf(disk, path));
    if (named.origin === 'made') return;
    world.mark('a snapshot of the leader was installed');
    this.#isInstalling = true;
  }

  /** Called when the node starts. Marks snapshot fetches and installs that a crash interrupted. */
  starts(disk: Disk): void {
    const { dir, world } = this.options;
    const isPartLeft = disk.list(dir).some((name) => snapshotNamed(name)?.origin === 'received');
    if (isPartLeft) world.mark('a crash interrupted the fetch of a snapshot');
    if (this.#isInstalling) world.mark('a crash interrupted the install of a snapshot');
    this.#isInstalling = false;
  }

  /** Called when the node's listeners have received a snapshot. */
  loaded(): void {
    if (!this.#isInstalling) this.options.world.mark('a restarted node loaded a snapshot');
    this.#isInstalling = false;
  }

  /** Checks R8: a snapshot covers everything before the log start offset. */
  checkStart(disk: Disk): void {
    const { host, dir, world } = this.options;
    const names = disk.list(dir);
    const start = Number.parseInt(names.find((name) => name.endsWith('.log')) ?? '0', 10);
    if (start <= newestSnapshotEnd(names)) return;
    world.report('R8 snapshot', `the log of ${host} starts at ${start}, and no snapshot holds what came before`);
  }

  /** Checks R8 again for all complete snapshots on the disk, except those that were corrupted on purpose. */
  checkFiles(disk: Disk, isChanged: (path: string) => boolean): void {
    const { host, dir, contents } = this.options;
    for (const name of disk.list(dir)) {
      if (snapshotNamed(name)?.isComplete !== true || isChanged(`${dir}/${name}`)) continue;
      contents.check(host, name, contentOf(disk, `${dir}/${name}`));
    }
  }
}

/** Returns the end offset (exclusive) of the latest complete snapshot among the file names; 0 without one. */
export function newestSnapshotEnd(names: readonly string[]): number {
  let newest = 0;
  for (const name of names) {
    const named = snapshotNamed(name);
    if (named?.isComplete === true) newest = Math.max(newest, named.endOffset);
  }
  return newest;
}

function contentOf(disk: Disk, path: string): Buffer {
  const file = disk.open(path, { readOnly: true });
  const bytes = Buffer.allocUnsafe(file.size());
  file.pread(bytes, 0);
  file.close();
  return bytes;
}
