import type { Uuid } from '@milena/model';
import type { LogDirectory } from '@milena/log-store';
import { DiskRoom, type DiskRoomOptions } from './disk-room';

/** A `log.dirs` entry that could be opened. */
export interface OpenedDirectory {
  /** From its meta.properties: a replaced disk has a new one, and its replicas count for nothing. */
  readonly id: Uuid;
  readonly logs: LogDirectory;
  /** Whether it was prepared by this start, so that no former life of the broker had anything in it. */
  readonly isNew?: boolean;
}

/** One log directory of a running broker: its logs, the room on its disk, and whether it still serves. */
export class BrokerDirectory {
  readonly id: Uuid;
  readonly logs: LogDirectory;
  readonly room: DiskRoom;
  #failure: Error | undefined;

  constructor({ id, logs }: OpenedDirectory, room: Omit<DiskRoomOptions, 'path'>) {
    this.id = id;
    this.logs = logs;
    this.room = new DiskRoom({ ...room, path: logs.path });
  }

  get path(): string {
    return this.logs.path;
  }

  /** Why it serves nobody any more; undefined while it does. */
  get failure(): Error | undefined {
    return this.#failure;
  }

  /** A write or sync failed: nothing in it is served, or trusted, until the next start. */
  fail(error: Error): void {
    this.#failure = error;
    this.room.close();
    this.logs.distrust();
  }
}
