// A batch of writes travels to the writer thread in shared memory alone, because a message costs the event loop more than
// the system calls that it saves.
import type { MessagePort } from 'node:worker_threads';
import type { DiskChange } from '@milena/platform';

/** The numbers by which a batch describes each of its changes: the kind, a descriptor and up to four arguments. */
export const FIELDS = 6;
/** The changes of one batch. The rest of a longer one follows at once. */
export const CHANGES_MAX = 4096;
export const KINDS: readonly DiskChange['kind'][] = [
  'pwrite',
  'open',
  'truncate',
  'close',
  'rename',
  'setModifiedMs',
  'makeDirectory',
  'makeReadOnly',
  'removeFile',
  'removeDirectory',
];
/** The indexes in the shared state: whose turn it is, the changes to execute or executed, and whether a message waits. */
export const STATE = { turn: 0, count: 1, hasMessage: 2 } as const;
export const TURN = { loop: 0, thread: 1, end: 2 } as const;
/** Stands for the descriptor of a file that could not be opened. A lower number n refers to change -2 - n of the batch. */
export const NO_DESCRIPTOR = -1;

/** The `workerData` of the thread. Its only message to `port` is the code of an error. */
export interface WriterData {
  readonly state: Int32Array;
  readonly fields: Float64Array;
  readonly port: MessagePort;
  /** The permissions of a new file. */
  readonly fileMode: number;
}

/** What the fields of a batch refer to by index: new buffers, which add to the earlier ones, and the paths of this batch. */
export interface WriterMessage {
  readonly buffers: ArrayBufferLike[];
  readonly paths: string[];
}
