import type { RemoteLogState } from '@milena/model';
import {
  readManifest,
  readPage,
  stateOfManifest,
  type Manifest,
  type ManifestPage,
  type RemoteAccess,
  type RemoteResult,
  type RemoteSegment,
} from '@milena/remote-log';
import type { RetainedRange } from './remote-retention';

/** The size and the number of some remote segments. */
export type SegmentTotals = Pick<RemoteLogState, 'sizeBytes' | 'segmentCount'>;

/**
 * The committed manifest of a partition and its oldest page, as its leader holds them. With these, retention is decided
 * without a request, also while the store is down.
 */
export class ManifestCache {
  #manifest: Manifest | undefined;
  #proposed: Manifest | undefined;
  #page: { readonly name: string; readonly segments: readonly RemoteSegment[] } | undefined;

  constructor(private readonly access: RemoteAccess) {}

  /** Returns the manifest that `state` names, if it is cached. */
  cached(state: RemoteLogState): Manifest | undefined {
    if (this.#proposed?.name === state.manifest) this.#manifest = this.#proposed;
    return this.#manifest?.name === state.manifest ? this.#manifest : undefined;
  }

  /** Whether the cached manifest begins below the committed start, because a commit has raised only the start. */
  isStale(state: RemoteLogState): boolean {
    return (this.cached(state)?.startOffset ?? Infinity) < state.startOffset;
  }

  /** Measures the segments that the cached manifest has below the committed start. */
  expired(state: RemoteLogState): SegmentTotals {
    const manifest = this.cached(state);
    const listed = manifest === undefined ? state : stateOfManifest(manifest);
    return { sizeBytes: listed.sizeBytes - state.sizeBytes, segmentCount: listed.segmentCount - state.segmentCount };
  }

  /** Remembers a manifest that the leader is about to commit, so that it need not download it. */
  proposed(manifest: Manifest): void {
    this.#proposed = manifest;
  }

  /** Returns the manifest that `state` names, or undefined if the remote log is empty. */
  async load(state: RemoteLogState): Promise<RemoteResult<Manifest | undefined>> {
    if (state.manifest === '' || this.cached(state) !== undefined) return { ok: true, value: this.cached(state) };
    const manifest = await readManifest(this.access, state.manifest);
    // A slow download must not replace a newer manifest. Names sort by version.
    if (manifest.ok && state.manifest > (this.#manifest?.name ?? '')) this.#manifest = manifest.value;
    return manifest;
  }

  /** Returns the segments of a page, and caches that page in place of the previous one. */
  readonly loadPage = async (page: ManifestPage): Promise<RemoteResult<readonly RemoteSegment[]>> => {
    if (this.#page?.name === page.name && this.#page.segments.length >= page.segmentCount)
      return { ok: true, value: this.#page.segments.slice(-page.segmentCount) };
    const segments = await readPage(this.access, page);
    if (segments.ok) this.#page = { name: page.name, segments: segments.value };
    return segments;
  };

  /** Whether the manifest of `state` or the page with its oldest retained segment is not cached. */
  lacksParts(state: RemoteLogState): boolean {
    return state.manifest !== '' && (this.cached(state) === undefined || this.#missingPage(state) !== undefined);
  }

  /** Caches the page with the oldest retained segment, if the cached manifest has pages. */
  async loadOldestPage(state: RemoteLogState): Promise<RemoteResult<unknown>> {
    const page = this.#missingPage(state);
    return page === undefined ? { ok: true, value: undefined } : this.loadPage(page);
  }

  #missingPage(state: RemoteLogState): ManifestPage | undefined {
    const oldest = this.cached(state)?.pages.find(({ endOffset }) => endOffset > state.startOffset);
    return oldest?.name === this.#page?.name ? undefined : oldest;
  }

  /** Returns the segments from the start of `state` on, as finely divided as the cache knows them. */
  ranges(state: RemoteLogState): RetainedRange[] {
    if (state.manifest === '') return [];
    const manifest = this.cached(state);
    if (manifest === undefined) return [{ ...state, retentionTimestamp: state.maxTimestamp }];
    const single = ({ endOffset, sizeBytes, retentionTimestamp }: RemoteSegment): RetainedRange => ({
      endOffset,
      sizeBytes,
      retentionTimestamp,
      segmentCount: 1,
    });
    const older = manifest.pages.flatMap((page) =>
      page.name === this.#page?.name ? this.#page.segments.map(single) : [page],
    );
    return [...older, ...manifest.segments.map(single)].filter(({ endOffset }) => endOffset > state.startOffset);
  }
}
