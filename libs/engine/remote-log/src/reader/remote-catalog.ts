import { maxOffset, type Offset, type RemoteLogState } from '@milena/model';
import { findSegment, type PageLoader } from '../find-segment';
import type { Manifest, RemoteRange, RemoteSegment } from '../format/manifest';
import { objectKey, partitionPrefix } from '../format/object-keys';
import type { SegmentIndex } from '../format/segment-index';
import { readCommittedManifest } from '../read-committed-manifest';
import { readIndex, readPage, type RemoteAccess } from '../read-objects';
import type { RemoteError, RemoteResult } from '../remote-result';
import type { IndexCache } from './index-cache';

/** The offsets [baseOffset, endOffset). */
export type OffsetRange = Pick<RemoteRange, 'baseOffset' | 'endOffset'>;

/** Whether a range contains an offset. */
export function covers({ baseOffset, endOffset }: OffsetRange, at: Offset): boolean {
  return baseOffset <= at && at < endOffset;
}

/** The part of a segment's index that reads need, with the name of the segment. */
export interface IndexedSegment extends Pick<SegmentIndex, 'chunks' | 'abortedTransactions'> {
  readonly name: string;
}

/** The outcome of a step of a read. A failure has the offsets that are unreadable because of it. */
export type ReadResult<T> =
  | { readonly ok: true; readonly value: T }
  | { readonly ok: false; readonly error: RemoteError; readonly range: OffsetRange };

/** Finds offsets and timestamps in the remote log of one partition, through its cached manifest and indexes. */
export class RemoteCatalog {
  constructor(
    private readonly access: RemoteAccess,
    private readonly cache: IndexCache,
    private readonly state: () => RemoteLogState | undefined,
  ) {}

  /** Returns the segment that contains an offset. */
  segmentAt(at: Offset): Promise<ReadResult<IndexedSegment>> {
    return this.#withManifest(at, (manifest) => this.#segmentAt(manifest, at));
  }

  /** Returns the manifest's entry of the segment that contains an offset. It reads no index. */
  entryAt(at: Offset): Promise<ReadResult<RemoteSegment>> {
    return this.#withManifest(at, (manifest) => this.#entryAt(manifest, at));
  }

  /** Returns the index of a segment. */
  async indexOf(segment: RemoteSegment): Promise<ReadResult<IndexedSegment>> {
    const { name } = segment;
    const load = async (): Promise<RemoteResult<IndexedSegment>> => {
      const index = await readIndex(this.access, segment);
      if (!index.ok) return index;
      // Without the producer snapshot, which can be much larger than the rest.
      const { chunks, abortedTransactions } = index.value;
      return { ok: true, value: { name, chunks, abortedTransactions } };
    };
    const key = objectKey(this.access.partition, name, 'index');
    const index = await this.cache.get(key, load, (each) => each.chunks.length + each.abortedTransactions.length);
    return index.ok ? index : { ...index, range: segment };
  }

  /** Implements `RemoteReader.olderUntil`. */
  olderUntil(timestamp: number, start: Offset): Promise<ReadResult<Offset>> {
    return this.#withManifest(start, async (manifest, state) => {
      // The first segment may match only because of records before `start`.
      for (let from = maxOffset(start, state.startOffset); ;) {
        const entry = await this.#find(manifest, { from, timestamp });
        if (!entry.ok) return entry;
        if (entry.value === undefined) return { ok: true, value: maxOffset(from, state.endOffset) };
        const segment = await this.indexOf(entry.value);
        if (!segment.ok) return segment;
        const { chunks } = segment.value;
        const chunk = chunks.find((each) => each.endOffset > from && each.maxTimestamp >= timestamp);
        if (chunk !== undefined) return { ok: true, value: maxOffset(from, chunk.baseOffset) };
        from = chunks.at(-1)?.endOffset ?? state.endOffset;
      }
    });
  }

  /** Implements `RemoteReader.newest`. */
  newest(from: Offset): Promise<ReadResult<{ timestamp: number; after: Offset }>> {
    return this.#withManifest(from, async (manifest) => {
      const first = await this.#segmentAt(manifest, from);
      if (!first.ok) return first;
      const page = manifest.pages.find((each) => covers(each, from));
      const ofPage = page === undefined ? ({ ok: true, value: [] } as const) : await this.#page(page);
      if (!ofPage.ok) return { ...ofPage, range: page ?? oneOffset(from) };
      const { chunks } = first.value;
      const timestamp = [...chunks, ...ofPage.value, ...manifest.pages, ...manifest.segments]
        .filter(({ baseOffset }) => baseOffset > from)
        .reduce((max, { maxTimestamp }) => Math.max(max, maxTimestamp), -1);
      return { ok: true, value: { timestamp, after: chunks.find((each) => covers(each, from))?.endOffset ?? from } };
    });
  }

  /** Runs `look` with the committed manifest, and again if a newer commit explains why an object is missing. */
  async #withManifest<T>(
    at: Offset,
    look: (manifest: Manifest, state: RemoteLogState) => Promise<ReadResult<T>>,
  ): Promise<ReadResult<T>> {
    for (let attempt = 1; ; attempt += 1) {
      const state = this.state();
      if (state === undefined || state.manifest === '') return this.#notListed(at);
      const manifest = await this.cache.get(
        objectKey(this.access.partition, state.manifest, 'manifest'),
        () => readCommittedManifest(this.access, state),
        ({ pages, segments }) => pages.length + segments.length,
      );
      const range = { baseOffset: state.startOffset, endOffset: state.endOffset };
      const found = manifest.ok ? await look(manifest.value, state) : { ...manifest, range };
      const isStale = !found.ok && found.error.kind === 'not-found' && this.state()?.manifest !== state.manifest;
      if (!isStale || attempt === ATTEMPTS_MAX) return found;
    }
  }

  async #segmentAt(manifest: Manifest, at: Offset): Promise<ReadResult<IndexedSegment>> {
    const entry = await this.#entryAt(manifest, at);
    return entry.ok ? this.indexOf(entry.value) : entry;
  }

  async #entryAt(manifest: Manifest, at: Offset): Promise<ReadResult<RemoteSegment>> {
    const found = await this.#find(manifest, { from: at });
    if (!found.ok) return found;
    // A later segment must not stand in for one that retention has removed.
    const segment = found.value;
    return segment !== undefined && covers(segment, at) ? { ok: true, value: segment } : this.#notListed(at);
  }

  async #find(
    manifest: Manifest,
    wanted: Parameters<typeof findSegment>[1],
  ): Promise<ReadResult<RemoteSegment | undefined>> {
    let range = oneOffset(wanted.from);
    const segment = await findSegment(manifest, wanted, (page) => this.#page((range = page)));
    return segment.ok ? segment : { ...segment, range };
  }

  readonly #page: PageLoader = (page) =>
    this.cache.get(
      `${objectKey(this.access.partition, page.name, 'page')} ${page.segmentCount}`,
      () => readPage(this.access, page),
      (segments) => segments.length,
    );

  #notListed(at: Offset): ReadResult<never> {
    const message = `The committed manifest in ${partitionPrefix(this.access.partition)} has no segment with offset ${at}.`;
    return { ok: false, error: { kind: 'not-found', message }, range: oneOffset(at) };
  }
}

const ATTEMPTS_MAX = 3;

/** Returns the range that contains only one offset. */
export function oneOffset(at: Offset): OffsetRange {
  return { baseOffset: at, endOffset: (at + 1) as Offset };
}
