import { watchKey, type Plain } from '@milena/cluster-protocol';
import type { ZnodeLookup } from '@milena/metadata';
import type { TimeSlicer } from '@milena/platform';
import type { ListShimWatchesRequest, ListShimWatchesResponse, ShimWatch } from '@milena/proto/node/shim';
import { isPathVisible, sessionIdText, type WatchRegistry } from '@milena/zookeeper';

/** A path must fit into a page token of the admin API. */
const PATH_CHARACTERS_MAX = 1_024;
/** Characters of all keys of a page, which keep the response below the 1,000,000 bytes of a node call. */
const PAGE_CHARACTERS_MAX = 256 * 1024;

interface Watched {
  readonly watches: Pick<WatchRegistry<{ readonly session: { readonly id: bigint } | undefined }>, 'all' | 'count'>;
  readonly znodes: ZnodeLookup;
}

/**
 * Selects the first watches of a query, in time slices and with memory for two pages. Watches that are set or fire
 * meanwhile may be missed.
 */
export async function listWatches(
  { watches, znodes }: Watched,
  query: Plain<ListShimWatchesRequest>,
  slicer: TimeSlicer,
): Promise<Plain<ListShimWatchesResponse>> {
  const prefix = query.path === '/' ? '/' : `${query.path}/`;
  const first = new Map<string, Plain<ShimWatch>>();
  let cutoff: string | undefined;
  const sorted = () => [...first].sort(([left], [right]) => (left < right ? -1 : 1));
  // Clients that keep setting watches again would otherwise extend the scan without end.
  let stepsLeft = 2 * watches.count;
  for (const { path, kind, watcher } of watches.all()) {
    if (stepsLeft-- === 0) break;
    if (slicer.isDue()) await slicer.pause();
    if (path !== query.path && !path.startsWith(prefix)) continue;
    const sessionId = sessionIdText(watcher.session?.id ?? 0n);
    if (query.sessionId !== '' && sessionId !== query.sessionId) continue;
    const watch = { path: path.slice(0, PATH_CHARACTERS_MAX), kind, sessionId };
    const key = watchKey(watch);
    if (key <= query.after || (cutoff !== undefined && key >= cutoff) || !isPathVisible(znodes, path, query)) continue;
    if (first.set(key, watch).size <= 2 * query.countMax) continue;
    const dropped = sorted().slice(query.countMax);
    cutoff = dropped[0]?.[0];
    for (const [each] of dropped) first.delete(each);
  }
  let characters = 0;
  const page = sorted().filter(
    ([key], index) => index < query.countMax && (characters += key.length) <= PAGE_CHARACTERS_MAX,
  );
  return { watches: page.map(([, watch]) => watch), hasMore: cutoff !== undefined || page.length < first.size };
}
