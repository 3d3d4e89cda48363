import { closeSync, constants, fstatSync, openSync } from 'node:fs';
import type { WASI } from 'node:wasi';

/** `unread`: the pipe holds bytes. `empty`: its reader has taken them all. `closed`: its reader has left bytes and exited. */
export type PipeState = 'unread' | 'empty' | 'closed';

/** Reports the state of the pipe to which a command writes. */
export type PipeProbe = () => PipeState;

/** The layout of the arguments of `poll_oneoff` in WASI preview 1: three subscriptions, their events and the count. */
const SUBSCRIPTION_BYTES = 48;
const TYPE_IN_SUBSCRIPTION = 8;
const FD_OR_CLOCK_IN_SUBSCRIPTION = 16;
const TIMEOUT_IN_SUBSCRIPTION = 24;
const EVENTS = 3 * SUBSCRIPTION_BYTES;
const EVENT_BYTES = 32;
const EVENT_COUNT = EVENTS + 3 * EVENT_BYTES;
const FD_READ = 1;
const MONOTONIC_CLOCK = 1;
const POLL_NANOS = 1_000_000n;
/** The subscriptions. The number of each is its position, its user data and, for a descriptor, its number in WASI. */
const POLLED = 0;
const ALWAYS_READY = 1;
const CLOCK = 2;
const ATTEMPTS_MAX = 1_000;

declare const WebAssembly: { readonly Memory: new (size: { initial: number }) => { readonly buffer: ArrayBuffer } };

type PollOneoff = (subscriptions: number, events: number, count: number, eventCount: number) => number;

/**
 * Returns a probe for the pipe that `fd` writes to. Returns undefined for other outputs, and where a process cannot open
 * the other end of its pipe: outside Linux, and for a pipe of another user.
 */
export function pipeProbe(fd: number): PipeProbe | undefined {
  if (!fstatSync(fd).isFIFO()) return undefined;
  const openReadEnd = () => openSync(`/proc/self/fd/${fd}`, constants.O_RDONLY | constants.O_NONBLOCK);
  try {
    closeSync(openReadEnd());
  } catch {
    return undefined;
  }
  const hasEvent = createPoll();
  function hasBytes(): boolean {
    const readEnd = openReadEnd();
    try {
      return hasEvent(readEnd);
    } finally {
      closeSync(readEnd);
    }
  }
  return () => {
    if (!hasBytes()) return 'empty';
    // The write end has an event, POLLERR, only while no read end is open.
    if (!hasEvent(fd)) return 'unread';
    // The reader may have taken the rest just before it exited.
    return hasBytes() ? 'closed' : 'empty';
  };
}

/** Creates a function that tells whether a descriptor is readable or has failed. Node.js has poll(2) only in WASI. */
function createPoll(): (fd: number) => boolean {
  const Wasi = loadWasi();
  const memory = new WebAssembly.Memory({ initial: 1 });
  const view = new DataView(memory.buffer);
  for (const index of [POLLED, ALWAYS_READY, CLOCK]) {
    const at = index * SUBSCRIPTION_BYTES;
    view.setUint8(at, index);
    view.setUint8(at + FD_OR_CLOCK_IN_SUBSCRIPTION, index === CLOCK ? MONOTONIC_CLOCK : index);
    if (index === CLOCK) view.setBigUint64(at + TIMEOUT_IN_SUBSCRIPTION, POLL_NANOS, true);
    else view.setUint8(at + TYPE_IN_SUBSCRIPTION, FD_READ);
  }
  const alwaysReady = openSync('/dev/random', 'r');
  return (fd) => {
    const wasi = new Wasi({ version: 'preview1', stdin: fd, stdout: alwaysReady });
    wasi.initialize({ exports: { memory } });
    const poll = wasi.wasiImport['poll_oneoff'] as PollOneoff;
    for (let attempt = 0; attempt < ATTEMPTS_MAX && poll(0, EVENTS, 3, EVENT_COUNT) === 0; attempt += 1) {
      const length = view.getUint8(EVENT_COUNT);
      const ready = Array.from({ length }, (_, index) => view.getUint8(EVENTS + index * EVENT_BYTES));
      // The clock may fire before anything is polled. Only an event of the other descriptor rules that out.
      if (ready.includes(ALWAYS_READY)) return ready.includes(POLLED);
    }
    throw new Error('failed to poll the output');
  };
}

/** Loads `node:wasi` without its ExperimentalWarning, on which a user cannot act. */
function loadWasi(): typeof WASI {
  const emitWarning = process.emitWarning.bind(process);
  process.emitWarning = () => undefined;
  try {
    return process.getBuiltinModule('node:wasi').WASI;
  } finally {
    process.emitWarning = emitWarning;
  }
}
