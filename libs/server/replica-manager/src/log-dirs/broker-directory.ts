import type { Uuid } from '@milena/model';
import type { LogDirectory } from '@milena/log-store';
import { DiskSpaceMonitor, type DiskSpaceMonitorOptions } from './disk-space-monitor';
import { StallDetector } from './stall-detector';
import { WriteAdmission } from './write-admission';

/** A `log.dirs` entry that was opened successfully. */
export interface OpenedDirectory {
  /** Directory id from meta.properties. A replaced disk has a new id, so its replicas are treated as lost. */
  readonly id: Uuid;
  readonly logs: LogDirectory;
  /** Whether the directory was formatted during this startup, so that no previous incarnation wrote to it. */
  readonly isNew?: boolean;
}

/** The settings that all log directories of a broker share. */
export interface BrokerDirectoryOptions extends Omit<DiskSpaceMonitorOptions, 'disk' | 'path'> {
  /** `log.dir.stall.timeout.ms`. */
  readonly stallTimeoutMs: number;
}

/** One log directory of a running broker: its logs, its free disk space, and whether it is online. */
export class BrokerDirectory {
  readonly id: Uuid;
  readonly logs: LogDirectory;
  readonly diskSpace: DiskSpaceMonitor;
  readonly writes: WriteAdmission;
  /** `log.dir.stall.timeout.ms`. */
  readonly stallTimeoutMs: number;
  readonly stall: StallDetector;
  #failure: Error | undefined;

  constructor({ id, logs }: OpenedDirectory, options: BrokerDirectoryOptions) {
    this.id = id;
    this.logs = logs;
    this.stallTimeoutMs = options.stallTimeoutMs;
    this.diskSpace = new DiskSpaceMonitor({ ...options, disk: logs.options.disk, path: logs.path });
    this.stall = new StallDetector({ ...options, queue: logs.queue, path: logs.path });
    this.writes = new WriteAdmission({
      queue: logs.queue,
      timers: options.timers,
      stallTimeoutMs: options.stallTimeoutMs,
    });
  }

  get path(): string {
    return this.logs.path;
  }

  /** The error that took the directory offline, or undefined while it is online. */
  get failure(): Error | undefined {
    return this.#failure;
  }

  /**
   * Takes the directory offline after a failed write or fsync. Its data is neither served nor trusted until restart.
   */
  fail(error: Error): void {
    this.#failure = error;
    this.close();
  }

  /** Stops the timers. The logs stay open. */
  close(): void {
    this.diskSpace.close();
    this.writes.close();
  }
}
