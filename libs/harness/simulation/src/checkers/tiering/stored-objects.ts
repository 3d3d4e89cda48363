import type { RemoteLogState } from '@milena/model';
import type { MemoryObjectService } from '@milena/platform/testing';
import {
  decodeIndex,
  decodeManifest,
  decodePage,
  objectKey,
  type RemotePartition,
  type RemoteResult,
  type RemoteSegment,
} from '@milena/remote-log';

/** The `remote.log.storage.url` of the simulated brokers. */
export const STORE_URL = 's3://bucket/cluster';

/** A remote log as its manifest describes it. */
export interface StoredLog {
  readonly segments: readonly StoredSegment[];
  /** The manifest and its pages, by key. */
  readonly listings: ReadonlyMap<string, Buffer>;
}

/** A segment whose objects exist, and whose index is valid. */
export interface StoredSegment extends RemoteSegment {
  readonly records: Buffer;
  readonly chunkCount: number;
  /** The `.log` and the `.index` object, by key. */
  readonly objects: ReadonlyMap<string, Buffer>;
}

/** An object of a remote log is missing or corrupt. */
export class BrokenRemoteLog extends Error {
  override readonly name = 'BrokenRemoteLog';
}

/** Reads the objects of the store directly, without time or faults. */
export class StoredObjects {
  /** The segments that were read before, by name. */
  readonly #segments = new Map<string, StoredSegment>();

  constructor(private readonly service: MemoryObjectService) {}

  get count(): number {
    return this.service.objects.size;
  }

  keys(): readonly string[] {
    return this.service.keys(STORE_URL);
  }

  content(key: string): Buffer | undefined {
    return this.service.objects.get(`${STORE_URL}/${key}`);
  }

  /** Copies the objects whose keys begin with `prefix` to another service. */
  copyTo(target: MemoryObjectService, prefix: string): void {
    const start = `${STORE_URL}/${prefix}`;
    for (const [url, bytes] of this.service.objects) if (url.startsWith(start)) target.objects.set(url, bytes);
  }

  /** Reads a manifest and all that it refers to. Throws BrokenRemoteLog. */
  readLog(partition: RemotePartition, { manifest: name }: Pick<RemoteLogState, 'manifest'>): StoredLog {
    const listings = new Map<string, Buffer>();
    const manifest = valueOf(
      decodeManifest(partition, name, this.#take(listings, objectKey(partition, name, 'manifest'))),
    );
    const paged = manifest.pages.flatMap((page) =>
      valueOf(decodePage(partition, page, this.#take(listings, objectKey(partition, page.name, 'page')))),
    );
    const segments = [...paged, ...manifest.segments].map((segment) => this.readSegment(partition, segment));
    return { segments, listings };
  }

  /** Reads the objects of one segment. Throws BrokenRemoteLog. */
  readSegment(partition: RemotePartition, segment: RemoteSegment): StoredSegment {
    const known = this.#segments.get(segment.name);
    if (known !== undefined && [...known.objects].every(([key, bytes]) => this.content(key) === bytes)) return known;
    const objects = new Map<string, Buffer>();
    const records = this.#take(objects, objectKey(partition, segment.name, 'log'));
    const index = valueOf(
      decodeIndex(partition, segment, this.#take(objects, objectKey(partition, segment.name, 'index'))),
    );
    const stored = { ...segment, records, objects, chunkCount: index.chunks.length };
    this.#segments.set(segment.name, stored);
    return stored;
  }

  #take(taken: Map<string, Buffer>, key: string): Buffer {
    const bytes = this.content(key);
    if (bytes === undefined) throw new BrokenRemoteLog(`The object ${key} does not exist.`);
    taken.set(key, bytes);
    return bytes;
  }
}

function valueOf<T>(result: RemoteResult<T>): T {
  if (!result.ok) throw new BrokenRemoteLog(result.error.message);
  return result.value;
}
