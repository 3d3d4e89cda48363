/// <reference lib="es2024.sharedmemory" />
import { statSync } from 'node:fs';
import { readdir, statfs } from 'node:fs/promises';
import { MessageChannel, receiveMessageOnPort, Worker, type MessagePort } from 'node:worker_threads';
import {
  DiskError,
  type BatchOutcome,
  type DiskChange,
  type DiskSpace,
  type DiskWriter,
  type FileSlot,
  type FileStatus,
  type FilePool,
} from '@milena/platform';
import { diskCall, diskError } from './disk-call';
import { FILE_MODE, openFlags, spaceOf, nodeDisk } from './node-disk';
import { NodeFile } from './node-file';

/** The numbers by which a batch describes each of its changes: the kind, a descriptor and up to four arguments. */
const FIELDS = 6;
/** The changes of one batch. The rest of a longer one follows at once. */
const CHANGES_MAX = 4096;
const KINDS: readonly DiskChange['kind'][] = [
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
const STATE = { turn: 0, count: 1, hasMessage: 2 } as const;
const TURN = { loop: 0, thread: 1, end: 2 } as const;
/** Stands for the descriptor of a file that could not be opened. A lower number n refers to change -2 - n of the batch. */
const NO_DESCRIPTOR = -1;

/**
 * Source code of the writer thread. It is a string so that it needs no separate bundle. A batch of writes travels in shared
 * memory alone, because a message costs the event loop more than the system calls that it saves.
 */
const PROGRAM = `
  const fs = require('node:fs');
  const { receiveMessageOnPort, workerData: { state, fields, port } } = require('node:worker_threads');
  const buffers = [];
  let paths = [];
  const calls = {
    pwrite(fd, at) {
      const buffer = buffers[fields[at]], start = fields[at + 1], length = fields[at + 2], position = fields[at + 3];
      for (let done = 0; done < length;) done += fs.writeSync(fd, buffer, start + done, length - done, position + done);
    },
    open: (fd, at) => (fields[at - 1] = fs.openSync(paths[fields[at]], fields[at + 1], ${FILE_MODE})),
    truncate: (fd, at) => fs.ftruncateSync(fd, fields[at]),
    close: (fd) => fd >= 0 && fs.closeSync(fd),
    rename: (fd, at) => fs.renameSync(paths[fields[at]], paths[fields[at + 1]]),
    setModifiedMs: (fd, at) => fs.utimesSync(paths[fields[at]], new Date(fields[at + 1]), new Date(fields[at + 1])),
    makeDirectory: (fd, at) => fs.mkdirSync(paths[fields[at]], { recursive: true }),
    makeReadOnly: (fd, at) => fs.chmodSync(paths[fields[at]], 0o444),
    removeFile(fd, at) {
      try { fs.unlinkSync(paths[fields[at]]); } catch (error) { if (error.code !== 'ENOENT') throw error; }
    },
    removeDirectory: (fd, at) => fs.rmSync(paths[fields[at]], { recursive: true, force: true }),
  };
  const callOfKind = ${JSON.stringify(KINDS)}.map((kind) => calls[kind]);
  for (;;) {
    while (Atomics.load(state, ${STATE.turn}) === ${TURN.loop}) Atomics.wait(state, ${STATE.turn}, ${TURN.loop});
    if (Atomics.load(state, ${STATE.turn}) === ${TURN.end}) break;
    if (state[${STATE.hasMessage}] === 1) {
      const { message } = receiveMessageOnPort(port);
      buffers.push(...message.buffers.map((memory) => new Uint8Array(memory)));
      paths = message.paths;
    }
    let count = 0;
    state[${STATE.hasMessage}] = 0;
    try {
      for (; count < state[${STATE.count}]; count += 1) {
        const at = count * ${FIELDS}, given = fields[at + 1];
        callOfKind[fields[at]](given < ${NO_DESCRIPTOR} ? fields[(-2 - given) * ${FIELDS} + 1] : given, at + 2);
      }
    } catch ({ code }) {
      port.postMessage(/^E[A-Z]+$/.test(code) ? code : 'EIO');
      state[${STATE.hasMessage}] = 1;
    }
    state[${STATE.count}] = count;
    Atomics.store(state, ${STATE.turn}, ${TURN.loop});
    Atomics.notify(state, ${STATE.turn});
  }`;

/** The batch that the thread executes. */
interface Batch {
  readonly changes: readonly DiskChange[];
  /** The index of the first change of the part that is in flight. */
  first: number;
  /** Set once that part was collected. */
  outcome: BatchOutcome | undefined;
}

/** The `DiskWriter` of the real file system: a worker thread, which starts with the first batch. */
export class NodeDiskWriter implements DiskWriter {
  readonly target = nodeDisk;
  readonly isSameThread = false;
  readonly #state = new Int32Array(new SharedArrayBuffer(3 * Int32Array.BYTES_PER_ELEMENT));
  readonly #fields = new Float64Array(new SharedArrayBuffer(CHANGES_MAX * FIELDS * Float64Array.BYTES_PER_ELEMENT));
  readonly #bufferIds = new Map<Buffer, number>();
  /** The buffers and paths that the next message brings to the thread. */
  #message = { buffers: new Array<ArrayBufferLike>(), paths: new Array<string>() };
  #thread: { readonly worker: Worker; readonly port: MessagePort } | undefined;
  #batch: Batch | undefined;

  /** `root` names the thread. */
  constructor(
    private readonly root: string,
    readonly pool: FilePool,
  ) {}

  allocate(bytes: number): Buffer {
    const buffer = Buffer.from(new SharedArrayBuffer(bytes));
    this.#bufferIds.set(buffer, this.#bufferIds.size);
    this.#message.buffers.push(buffer.buffer);
    return buffer;
  }

  execute(take: () => readonly DiskChange[], done: (outcome: BatchOutcome) => void): void {
    setImmediate(() => {
      this.#batch = { changes: take(), first: 0, outcome: undefined };
      this.#send(this.#batch, done);
    });
  }

  waitUntilIdle(): number {
    if (this.#batch === undefined) return 0;
    while (Atomics.load(this.#state, STATE.turn) === TURN.thread) Atomics.wait(this.#state, STATE.turn, TURN.thread);
    return this.#collect(this.#batch).count;
  }

  stat(path: string): FileStatus {
    const stats = diskCall('stat', path, () => statSync(path));
    return { isDirectory: stats.isDirectory(), size: stats.size, modifiedMs: Math.round(stats.mtimeMs) };
  }

  space(path: string): Promise<DiskSpace> {
    return statfs(path).then(spaceOf, (error: unknown) => Promise.reject(diskError(error, path, 'space')));
  }

  list(dir: string): Promise<readonly string[]> {
    return readdir(dir).catch((error: unknown) => Promise.reject(diskError(error, dir, 'list')));
  }

  async close(): Promise<void> {
    Atomics.store(this.#state, STATE.turn, TURN.end);
    Atomics.notify(this.#state, STATE.turn);
    this.#thread?.port.close();
    await this.#thread?.worker.terminate();
  }

  /** Passes the next part of a batch to the thread, and calls `done` after the last. */
  #send(batch: Batch, done: (outcome: BatchOutcome) => void): void {
    const state = this.#state;
    const { worker, port } = (this.#thread ??= this.#start());
    state[STATE.count] = this.#encode(batch);
    const hasMessage = this.#message.buffers.length + this.#message.paths.length > 0;
    state[STATE.hasMessage] = hasMessage ? 1 : 0;
    if (hasMessage) {
      port.postMessage(this.#message);
      this.#message = { buffers: [], paths: [] };
    }
    // A pending Atomics.waitAsync does not keep the process alive.
    worker.ref();
    Atomics.store(state, STATE.turn, TURN.thread);
    Atomics.notify(state, STATE.turn);
    const onWoken = (): void => {
      // The notification that ended the previous batch may arrive only now.
      const waiting = Atomics.waitAsync(state, STATE.turn, TURN.thread);
      if (waiting.async) return void waiting.value.then(onWoken);
      const outcome = this.#collect(batch);
      if (outcome.error === undefined && outcome.count < batch.changes.length) {
        batch.first = outcome.count;
        batch.outcome = undefined;
        return this.#send(batch, done);
      }
      worker.unref();
      this.#batch = undefined;
      done(outcome);
    };
    onWoken();
  }

  /** An error of the thread itself has no listener, and so ends the process. */
  #start(): { readonly worker: Worker; readonly port: MessagePort } {
    const { port1, port2 } = new MessageChannel();
    const worker = new Worker(PROGRAM, {
      eval: true,
      name: `writer of ${this.root}`,
      workerData: { state: this.#state, fields: this.#fields, port: port2 },
      transferList: [port2],
      env: {},
      execArgv: [],
      // The descriptors belong to the event loop, which may close them after the thread has ended.
      trackUnmanagedFds: false,
      resourceLimits: { maxYoungGenerationSizeMb: 1 },
    });
    return { worker, port: port1 };
  }

  /** Writes the next part of a batch into the shared fields, and returns its length. */
  #encode({ changes, first }: Batch): number {
    const fields = this.#fields;
    const count = Math.min(CHANGES_MAX, changes.length - first);
    const opening = new Map<FileSlot, number>();
    const pathId = (path: string): number => this.#message.paths.push(path) - 1;
    for (let index = 0; index < count; index += 1) {
      const change = changes[first + index] as DiskChange;
      const at = index * FIELDS;
      fields[at] = KINDS.indexOf(change.kind);
      fields[at + 1] = NO_DESCRIPTOR;
      if (change.kind === 'open') opening.set(change.slot, -2 - index);
      else if ('slot' in change)
        fields[at + 1] =
          (change.slot.file as NodeFile | undefined)?.descriptor ?? opening.get(change.slot) ?? NO_DESCRIPTOR;
      if (change.kind === 'pwrite') {
        fields[at + 2] = this.#bufferIds.get(change.buffer) ?? -1;
        fields[at + 3] = change.start;
        fields[at + 4] = change.length;
        fields[at + 5] = change.position;
      } else if (change.kind === 'truncate') fields[at + 2] = change.size;
      else if (change.kind !== 'close') {
        fields[at + 2] = pathId(change.path);
        if (change.kind === 'open') fields[at + 3] = openFlags(change.options);
        if (change.kind === 'rename') fields[at + 3] = pathId(change.to);
        if (change.kind === 'setModifiedMs') fields[at + 3] = change.wallMs;
      }
    }
    return count;
  }

  /** Fills the slots of the files that the idle thread has opened, and returns the outcome of the batch so far. */
  #collect(batch: Batch): BatchOutcome {
    if (batch.outcome !== undefined) return batch.outcome;
    const { changes, first } = batch;
    const count = first + (this.#state[STATE.count] ?? 0);
    for (let index = first; index < count; index += 1) {
      const change = changes[index];
      if (change?.kind === 'open')
        change.slot.file = new NodeFile(change.path, this.#fields[(index - first) * FIELDS + 1] ?? NO_DESCRIPTOR);
    }
    const port = this.#state[STATE.hasMessage] === 1 ? this.#thread?.port : undefined;
    const code = port && (receiveMessageOnPort(port)?.message as string);
    const failed = changes[count];
    const error = code && failed && new DiskError(code, 'slot' in failed ? failed.slot.path : failed.path, failed.kind);
    return (batch.outcome = { count, error: error instanceof DiskError ? error : undefined });
  }
}
