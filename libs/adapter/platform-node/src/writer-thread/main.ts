// The entry point of the writer thread of a directory. tools/build/workers.ts bundles it into disk-worker.js.
import {
  chmodSync,
  closeSync,
  ftruncateSync,
  mkdirSync,
  openSync,
  renameSync,
  rmSync,
  unlinkSync,
  utimesSync,
  writeSync,
} from 'node:fs';
import { receiveMessageOnPort, workerData } from 'node:worker_threads';
import type { DiskChange } from '@milena/platform';
import { FIELDS, KINDS, NO_DESCRIPTOR, STATE, TURN, type WriterData, type WriterMessage } from './batch-layout';
import { unsharePages } from './unshare-pages';

const { state, fields, port, fileMode } = workerData as WriterData;
const buffers: Uint8Array[] = [];
let paths: readonly string[] = [];

const field = (at: number): number => fields[at] as number;
const pathAt = (at: number): string => paths[field(at)] as string;
const codeOf = (error: unknown): string => String((error as NodeJS.ErrnoException).code);

/** Each call gets the descriptor of its change, and the index of its first argument in `fields`. */
const CALLS: Readonly<Record<DiskChange['kind'], (descriptor: number, at: number) => void>> = {
  pwrite(descriptor, at) {
    const buffer = buffers[field(at)] as Uint8Array;
    const length = field(at + 2);
    for (let done = 0; done < length;)
      done += writeSync(descriptor, buffer, field(at + 1) + done, length - done, field(at + 3) + done);
  },
  open(_, at) {
    fields[at - 1] = openSync(pathAt(at), field(at + 1), fileMode);
  },
  truncate(descriptor, at) {
    if (field(at + 1) === 1) unsharePages(descriptor, field(at));
    ftruncateSync(descriptor, field(at));
  },
  close(descriptor) {
    if (descriptor !== NO_DESCRIPTOR) closeSync(descriptor);
  },
  rename: (_, at) => renameSync(pathAt(at), pathAt(at + 1)),
  setModifiedMs: (_, at) => utimesSync(pathAt(at), new Date(field(at + 1)), new Date(field(at + 1))),
  makeDirectory: (_, at) => mkdirSync(pathAt(at), { recursive: true }),
  makeReadOnly: (_, at) => chmodSync(pathAt(at), 0o444),
  removeFile(_, at) {
    try {
      unlinkSync(pathAt(at));
    } catch (error) {
      if (codeOf(error) !== 'ENOENT') throw error;
    }
  },
  removeDirectory: (_, at) => rmSync(pathAt(at), { recursive: true, force: true }),
};

/** Executes the changes in `fields` until one fails, and returns how many have succeeded. */
function executeBatch(total: number): number {
  for (let count = 0; count < total; count += 1) {
    const at = count * FIELDS;
    const given = field(at + 1);
    const descriptor = given < NO_DESCRIPTOR ? field((-2 - given) * FIELDS + 1) : given;
    try {
      CALLS[KINDS[field(at)] as DiskChange['kind']](descriptor, at + 2);
    } catch (error) {
      port.postMessage(/^E[A-Z]+$/.test(codeOf(error)) ? codeOf(error) : 'EIO');
      state[STATE.hasMessage] = 1;
      return count;
    }
  }
  return total;
}

for (;;) {
  while (Atomics.load(state, STATE.turn) === TURN.loop) Atomics.wait(state, STATE.turn, TURN.loop);
  if (Atomics.load(state, STATE.turn) === TURN.end) break;
  if (state[STATE.hasMessage] === 1) {
    const message = receiveMessageOnPort(port)?.message as WriterMessage;
    for (const memory of message.buffers) buffers.push(new Uint8Array(memory));
    paths = message.paths;
  }
  state[STATE.hasMessage] = 0;
  state[STATE.count] = executeBatch(state[STATE.count] as number);
  Atomics.store(state, STATE.turn, TURN.loop);
  Atomics.notify(state, STATE.turn);
}
