import type { CrashMode } from '@milena/platform/testing';

/** The target of a failed sync or read: files by a part of their name, or (`directory`) the metadata directory. */
export type SyncedFile = '.log' | 'quorum-state' | '.checkpoint' | 'directory';

/** What a corrupted sector contains. */
export type SectorContent = 'zeros' | 'another sector';

/** One fault with all its parameters, as stored in a script. Times are in virtual milliseconds. */
export type FaultAction =
  /** kill -9 (`keep`) or a power loss, followed by a restart after `downMs`. */
  | { readonly do: 'crash'; readonly host: string; readonly mode: CrashMode; readonly downMs: number }
  /** Starts a machine that is down earlier than scheduled. */
  | { readonly do: 'start'; readonly host: string; readonly afterMs: number }
  /** Pauses the process and resumes it after `forMs`. */
  | { readonly do: 'pause'; readonly host: string; readonly forMs: number }
  /** Blocks the link between two hosts. */
  | {
      readonly do: 'cut';
      readonly from: string;
      readonly to: string;
      readonly bothWays: boolean;
      readonly forMs: number;
    }
  /** Isolates a host from all machines, in both directions. Outside clients may still reach it. */
  | { readonly do: 'isolate'; readonly host: string; readonly forMs: number }
  /** Blocks and restores the link between two hosts `times` times, for `eachMs` in each state. */
  | {
      readonly do: 'flap';
      readonly left: string;
      readonly right: string;
      readonly times: number;
      readonly eachMs: number;
    }
  /** Resets the connections between two hosts. */
  | { readonly do: 'reset'; readonly left: string; readonly right: string }
  /** Fails the next sync of a file whose path includes `file`, or of the metadata directory. */
  | { readonly do: 'fail sync'; readonly host: string; readonly file: SyncedFile }
  /** The next read of a file whose path includes `file` fails. */
  | { readonly do: 'fail read'; readonly host: string; readonly file: Exclude<SyncedFile, 'directory'> }
  /** No sync or asynchronous read completes for `forMs`. */
  | { readonly do: 'stall disk'; readonly host: string; readonly forMs: number }
  /** Moves the wall clock by `byMs`. */
  | { readonly do: 'jump clock'; readonly host: string; readonly byMs: number }
  /** Leaves only `freeBytes` of free space on the disk. */
  | { readonly do: 'fill disk'; readonly host: string; readonly freeBytes: number }
  /** Flips a bit in data that was synced long ago. */
  | ({ readonly do: 'flip bit' } & CorruptionTarget)
  /** Overwrites a sector of data that was synced long ago, with zeros or with another sector (a misdirected write). */
  | ({ readonly do: 'lose sector'; readonly holds: SectorContent } & CorruptionTarget);

/** Where and when a disk is corrupted. */
export interface CorruptionTarget {
  readonly host: string;
  /** Selects the file, as a fraction from 0 to 1. */
  readonly file: number;
  /** Selects the position in the file, as a fraction from 0 to 1. */
  readonly position: number;
  /** If set, the machine loses power for this long. Otherwise the disk is corrupted while the process keeps running. */
  readonly downMs?: number;
}
