import { FilePool, sameThreadWriter, silentLogger, type Disk, type DiskFile, type DiskWriter } from '@milena/platform';
import {
  createMemoryDisk,
  createMemoryDiskWriter,
  createSeededRandom,
  createVirtualTime,
} from '@milena/platform/testing';
import { openDiskQueue } from '../write-behind-disk';

export const ROOT = '/data';
export const EXECUTORS = ['thread', 'same-thread'] as const;

interface QueueSetting {
  readonly bufferBytes?: number;
  readonly seed?: number;
  readonly executor?: (typeof EXECUTORS)[number];
  /** Creates files before the queue is opened. */
  readonly prepare?: (disk: Disk) => unknown;
  /** Returns the methods that replace those of the writer. */
  readonly wrap?: (writer: DiskWriter) => Partial<DiskWriter>;
}

/** Returns a started queue on a memory disk. `events` has the calls of its listener, without repetitions. */
export function setUp({ bufferBytes = 1024, seed = 1, executor = 'thread', prepare, wrap }: QueueSetting = {}) {
  const time = createVirtualTime();
  const { clock, timers } = time;
  const target = createMemoryDisk({ clock });
  target.makeDirectory(ROOT);
  prepare?.(target);
  const thread = { disk: target, pool: new FilePool(2), timers, random: createSeededRandom(seed), latencyMs: () => 1 };
  const writer = executor === 'thread' ? createMemoryDiskWriter(thread) : sameThreadWriter(ROOT, target, thread.pool);
  const warnings: unknown[] = [];
  const logger = { ...silentLogger, warn: (_: string, fields?: object) => void warnings.push(fields) };
  const ports = { disk: target, diskWriter: () => ({ ...writer, ...wrap?.(writer) }), clock, timers, logger };
  const { disk, queue } = openDiskQueue(ports, { root: ROOT, pageCache: undefined, bufferBytes });
  const events: string[] = [];
  queue.listen({
    onOutOfSpace: ({ code }) => void (events.at(-1) === code || events.push(code)),
    onFailed: ({ code }) => events.push(`failed with ${code}`),
    together: (work) => work(),
  });
  queue.start();
  return { time, target, disk, queue, events, warnings };
}

export function write(disk: Disk, path: string, text: string): DiskFile {
  const file = disk.open(path, { create: true });
  file.pwrite(Buffer.from(text), file.size());
  return file;
}

export function textOf(disk: Disk, path: string): string {
  const file = disk.open(path, { readOnly: true });
  const bytes = Buffer.alloc(file.size());
  file.pread(bytes, 0);
  file.close();
  return bytes.toString('latin1');
}

export function treeOf(disk: Disk, dir = ROOT): unknown {
  const entryOf = (path: string) => (disk.isDirectory(path) ? treeOf(disk, path) : textOf(disk, path));
  return Object.fromEntries(disk.list(dir).map((name) => [name, entryOf(`${dir}/${name}`)]));
}
