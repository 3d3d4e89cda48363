/// <reference lib="es2024.sharedmemory" />
import { statSync } from 'node:fs';
import { readdir, statfs } from 'node:fs/promises';
import { join } from 'node:path';
import { MessageChannel, receiveMessageOnPort, Worker, type MessagePort } from 'node:worker_threads';
import {
  DiskError,
  HELD_WRITE_BYTES_MAX,
  type BatchOutcome,
  type DiskChange,
  type DiskSpace,
  type DiskWrite,
  type DiskWriter,
  type FileSlot,
  type FileStatus,
  type FilePool,
} from '@milena/platform';
import { diskCall, diskError } from './disk-call';
import { FILE_MODE, openFlags, spaceOf, nodeDisk } from './node-disk';
import { NodeFile } from './node-file';
import {
  CHANGES_MAX,
  FIELDS,
  KINDS,
  NO_DESCRIPTOR,
  STATE,
  TURN,
  type WriterData,
  type WriterMessage,
} from './writer-thread/batch-layout';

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
  readonly intercept = undefined;
  readonly onBlockingRead = undefined;
  readonly #state = new Int32Array(new SharedArrayBuffer(3 * Int32Array.BYTES_PER_ELEMENT));
  readonly #fields = new Float64Array(new SharedArrayBuffer(CHANGES_MAX * FIELDS * Float64Array.BYTES_PER_ELEMENT));
  readonly #bufferIds = new Map<Buffer, number>();
  /** The buffers and paths that the next message brings to the thread. */
  #message: WriterMessage = { buffers: [], paths: [] };
  #thread: { readonly worker: Worker; readonly port: MessagePort } | undefined;
  #batch: Batch | undefined;
  /** Takes the bytes of a write from memory that the thread cannot read. Allocated on first use. */
  #staging: Buffer | undefined;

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
    const workerData: WriterData = { state: this.#state, fields: this.#fields, port: port2, fileMode: FILE_MODE };
    const worker = new Worker(join(__dirname, 'disk-worker.js'), {
      name: `writer of ${this.root}`,
      workerData,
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
    let isStagingUsed = false;
    for (let index = 0; index < count; index += 1) {
      let change = changes[first + index] as DiskChange;
      if (change.kind === 'pwrite' && !this.#bufferIds.has(change.buffer)) {
        if (isStagingUsed) return index;
        isStagingUsed = true;
        change = this.#staged(change);
      }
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
      } else if (change.kind === 'truncate') {
        fields[at + 2] = change.size;
        fields[at + 3] = change.isSent === true ? 1 : 0;
      } else if (change.kind !== 'close') {
        fields[at + 2] = pathId(change.path);
        if (change.kind === 'open') fields[at + 3] = openFlags(change.options);
        if (change.kind === 'rename') fields[at + 3] = pathId(change.to);
        if (change.kind === 'setModifiedMs') fields[at + 3] = change.wallMs;
      }
    }
    return count;
  }

  #staged(write: DiskWrite): DiskWrite {
    const { buffer, start, length } = write;
    this.#staging ??= this.allocate(HELD_WRITE_BYTES_MAX);
    // `copy` takes a much slower path into shared memory.
    this.#staging.fill(buffer.subarray(start, start + length), 0, length);
    return { ...write, buffer: this.#staging, start: 0 };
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
