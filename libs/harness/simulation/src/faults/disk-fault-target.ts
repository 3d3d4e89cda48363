import type { CrashMode, MemoryDisk } from '@milena/platform/testing';

/** The part of a machine that disk faults use. */
export interface DiskFaultTarget {
  readonly host: string;
  readonly disk: MemoryDisk;
  readonly isRunning: boolean;
  start(): void;
  crash(mode: CrashMode): void;
}
