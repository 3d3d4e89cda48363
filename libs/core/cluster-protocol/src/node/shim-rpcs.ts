import {
  ListShimClientsRequestSchema,
  ListShimClientsResponseSchema,
  ListShimWatchesRequestSchema,
  ListShimWatchesResponseSchema,
} from '@milena/proto';
import type { AttachedSession, ZnodeViewer } from '@milena/zookeeper';
import { defineRpc } from '../old-rpc';
import { naturalFromWire, offsetFromWire } from '../wire-values';

/** A watch on a shim. `sessionId` is hexadecimal. */
export interface ShimWatch {
  readonly path: string;
  readonly kind: string;
  readonly sessionId: string;
}

/** Selects the first `countMax` watches at or below `path` whose `watchKey` is greater than `after`. */
export interface WatchQuery extends ZnodeViewer {
  readonly path: string;
  /** Empty for all sessions. */
  readonly sessionId: string;
  readonly after: string;
  readonly countMax: number;
}

/** The watches that a query selected, by `watchKey`. */
export interface WatchPage {
  readonly watches: readonly ShimWatch[];
  readonly hasMore: boolean;
}

/** The key by which watches are sorted and paged. */
export function watchKey({ path, sessionId, kind }: ShimWatch): string {
  return `${path}\0${sessionId}\0${kind}`;
}

/** Returns the client address of each session; an empty string if its client is not connected to the shim. */
export const listShimClientsRpc = defineRpc(
  'node.v1.NodeService/ListShimClients',
  {
    schema: ListShimClientsRequestSchema,
    toWire: (sessions: readonly AttachedSession[]) => ({
      sessions: sessions.map(({ sessionId, attachment }) => ({ sessionId: BigInt(sessionId), attachment })),
    }),
    fromWire: ({ sessions }): readonly AttachedSession[] =>
      sessions.map(({ sessionId, attachment }) => ({ sessionId: offsetFromWire(sessionId), attachment })),
  },
  {
    schema: ListShimClientsResponseSchema,
    toWire: (addresses: readonly string[]) => ({ addresses: [...addresses] }),
    fromWire: ({ addresses }): readonly string[] => addresses,
  },
);

/** Returns the first watches of a shim that match a query. */
export const listShimWatchesRpc = defineRpc(
  'node.v1.NodeService/ListShimWatches',
  {
    schema: ListShimWatchesRequestSchema,
    toWire: (query: WatchQuery) => query,
    fromWire: ({ path, sessionId, after, countMax, isSuperUser, seesKafkaPaths }): WatchQuery => ({
      path,
      sessionId,
      after,
      isSuperUser,
      seesKafkaPaths,
      countMax: naturalFromWire(countMax, 'count'),
    }),
  },
  {
    schema: ListShimWatchesResponseSchema,
    toWire: ({ watches, hasMore }: WatchPage) => ({ watches: [...watches], hasMore }),
    fromWire: ({ watches, hasMore }): WatchPage => ({
      watches: watches.map(({ path, kind, sessionId }) => ({ path, kind, sessionId })),
      hasMore,
    }),
  },
);
