import { DiskError } from '../disk';

/** The `Disk` operations into which a fault can be injected. */
export type DiskOperation =
  | 'open'
  | 'pread'
  | 'pwrite'
  | 'truncate'
  | 'fdatasync'
  | 'list'
  | 'makeDirectory'
  | 'rename'
  | 'removeFile'
  | 'removeDirectory'
  | 'fsyncDirectory';

/** A fault to inject into future disk operations. */
export interface DiskFault {
  readonly operation: DiskOperation;
  /** System error code: EIO, ENOSPC, EMFILE, EROFS ... */
  readonly code: string;
  /** Only paths that contain this text. */
  readonly pathIncludes?: string;
  /** How many calls fail. If not set, every call fails until the faults are cleared. */
  readonly times?: number;
  /** Called each time the fault makes a call fail. */
  readonly onFired?: (path: string) => void;
}

/** The faults injected into a memory disk. */
export class DiskFaults {
  #faults: { readonly fault: DiskFault; left: number }[] = [];

  add(fault: DiskFault): void {
    this.#faults.push({ fault, left: fault.times ?? Infinity });
  }

  clear(): void {
    this.#faults = [];
  }

  /** Returns the error with which this call must fail, if any, and counts it against the fault's `times`. */
  next(operation: DiskOperation, path: string): DiskError | undefined {
    if (this.#faults.length === 0) return undefined;
    const due = this.#faults.find(
      ({ fault, left }) => left > 0 && fault.operation === operation && path.includes(fault.pathIncludes ?? ''),
    );
    if (due === undefined) return undefined;
    due.left -= 1;
    due.fault.onFired?.(path);
    return new DiskError(due.fault.code, path, operation);
  }

  check(operation: DiskOperation, path: string): void {
    const error = this.next(operation, path);
    if (error !== undefined) throw error;
  }
}
