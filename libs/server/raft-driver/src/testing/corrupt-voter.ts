import { crc32c } from '@milena/bytes';
import { createMemoryDisk, type MemoryDisk } from '@milena/platform/testing';
import { metadataDir } from '../storage/format-storage';
import { DriverCluster } from './driver-cluster';

const LOG_DIR = '/data';
/** The directory of a voter's metadata log. */
export const DIR = metadataDir(LOG_DIR);
/** The values that `CorruptVoter.stop` commits. */
const COMMITTED = ['a', 'b', 'c', 'd', 'e', 'f', 'g', 'h', 'i', 'j', 'k'];

/** The outcome of a startup on a corrupt disk: an error with no file changed, or a healthy node with every record. */
export type StartOutcome = { readonly type: 'refused'; readonly error: Error } | { readonly type: 'whole' };

/** A stopped voter of a running quorum, which tests restart on corrupted copies of its disk. */
export class CorruptVoter {
  private constructor(
    readonly cluster: DriverCluster,
    readonly nodeId: number,
  ) {}

  /**
   * Starts a quorum and kills one voter, a follower if there is one. Its log starts at a snapshot and has closed
   * segments, and every disk marks all records as committed.
   */
  static async stop(voters: readonly number[]): Promise<CorruptVoter> {
    const cluster = await DriverCluster.start({ voters, segmentBytes: 256, retention: { bytes: 1, ms: undefined } });
    await cluster.activeWithin(5000);
    const first = COMMITTED.slice(0, 6);
    const second = COMMITTED.slice(6, 7);
    for (const values of [first, second]) {
      for (const value of values) await cluster.commit(value);
      for (const nodeId of voters) await cluster.snapshot(nodeId);
    }
    await cluster.time.advance(61_000);
    for (const value of COMMITTED.slice(7)) await cluster.commit(value);
    await cluster.time.advance(1000);
    const nodeId = voters.find((id) => id !== cluster.active()?.nodeId) ?? voters[0] ?? 0;
    cluster.kill(nodeId);
    return new CorruptVoter(cluster, nodeId);
  }

  /** Returns the paths of the voter's files, except the lock file. */
  files(): readonly string[] {
    const disk = this.cluster.disk(this.nodeId);
    return [`${LOG_DIR}/meta.properties`, ...disk.list(DIR).map((name) => `${DIR}/${name}`)].filter((path) =>
      disk.exists(path),
    );
  }

  content(path: string): Buffer {
    const file = this.cluster.disk(this.nodeId).open(path, { readOnly: true });
    const bytes = Buffer.alloc(file.size());
    file.pread(bytes, 0);
    file.close();
    return bytes;
  }

  /**
   * Starts the voter on a copy of its disk that `corruption` has modified, then kills it and restores the original disk.
   */
  async start(corruption: (disk: MemoryDisk) => void): Promise<StartOutcome> {
    const { cluster, nodeId } = this;
    const before = cluster.disk(nodeId);
    cluster.disks.set(nodeId, this.#copy());
    corruption(cluster.disk(nodeId));
    try {
      return await this.#start();
    } finally {
      if (cluster.running.has(nodeId)) cluster.kill(nodeId);
      cluster.disks.set(nodeId, before);
    }
  }

  async #start(): Promise<StartOutcome> {
    const { cluster, nodeId } = this;
    const before = this.#precious();
    try {
      await cluster.run(nodeId, 'voter');
    } catch (error) {
      if (!(error instanceof Error)) throw error;
      expect(this.#precious()).toEqual(before);
      return { type: 'refused', error };
    }
    const { driver, listener, fatal } = cluster.node(nodeId);
    const isComplete = (): boolean => driver.health() && listener.values.length === COMMITTED.length;
    await cluster.time.runUntil(() => fatal.length > 0 || isComplete(), 10_000);
    expect([...cluster.running.values()].flatMap((node) => node.fatal)).toEqual([]);
    expect(listener.values).toEqual(COMMITTED);
    expect(driver.health()).toBe(true);
    return { type: 'whole' };
  }

  /** Checksums of the files that a failed startup must not change: all except those rebuilt at every startup. */
  #precious(): ReadonlyMap<string, number> {
    const files = this.files().filter((path) => !/index$|\.snapshot$/.test(path));
    return new Map(files.map((path) => [path, crc32c(this.content(path))]));
  }

  #copy(): MemoryDisk {
    const to = createMemoryDisk();
    to.makeDirectory(DIR);
    for (const path of this.files()) {
      const file = to.open(path, { create: true });
      file.pwrite(this.content(path), 0);
      file.close();
      if (path.endsWith('.checkpoint')) to.makeReadOnly(path);
    }
    return to;
  }
}
