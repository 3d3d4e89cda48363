import { failure, success, type Result } from '@milena/model';
import { sleep, type Timers } from '@milena/platform';
import type { BrokerDirectories } from './broker-directories';

/** A `*-stray` directory in one of a broker's log directories. */
export interface BrokerStray {
  /** Path of the log directory. */
  readonly logDirectory: string;
  readonly name: string;
  readonly sizeBytes: number;
}

/** The stray partition directories in the online log directories of a broker. */
export class BrokerStrays {
  constructor(
    private readonly directories: BrokerDirectories,
    private readonly timers: Timers,
  ) {}

  /** Resolves when `list` reflects what an operator has removed from the log directories that are not stalled. */
  async refresh(): Promise<void> {
    const responsive = this.directories.online().filter(({ writes }) => !writes.isOverdue);
    await Promise.all(responsive.map(({ logs }) => logs.refreshStrays()));
  }

  list(): readonly BrokerStray[] {
    return this.directories
      .online()
      .flatMap(({ path, logs }) => logs.strays().map((stray) => ({ logDirectory: path, ...stray })));
  }

  /**
   * Deletes the stray directories with these names, and returns them. Deletes nothing if a name is unknown. After a disk
   * error, the directories before the failed one are deleted.
   */
  async delete(names: readonly string[], validateOnly: boolean): Promise<Result<readonly BrokerStray[]>> {
    const wanted = new Set(names);
    await this.refresh();
    const strays = this.list().filter(({ name }) => wanted.has(name));
    const found = new Set(strays.map(({ name }) => name));
    const unknown = names.find((name) => !found.has(name));
    if (unknown !== undefined) {
      return failure('LOG_DIR_NOT_FOUND', `no online log directory has a stray directory ${JSON.stringify(unknown)}`);
    }
    if (validateOnly) return success(strays);
    for (const { logDirectory, name } of strays) {
      const directory = this.directories.online().find(({ path }) => path === logDirectory);
      if (directory === undefined) return failure('KAFKA_STORAGE_ERROR', `log directory ${logDirectory} has failed`);
      const deleted = await directory.logs.deleteStray(name);
      if (!deleted.ok) return deleted;
      // A removal blocks the event loop, so heartbeats and requests get a turn after each.
      await sleep(this.timers, 0);
    }
    return success(strays);
  }
}
