import type { MetadataRecord, StoredZnode, ZnodesImage } from '@milena/metadata';
import type { AttachedSession, AttachSessionRequest, AttachSessionResponse } from './write-requests';

/** The records and the response for a request to attach a session. */
export interface AttachDecision {
  readonly records: readonly MetadataRecord[];
  /** Builds the response. `baseOffset` is the offset of the first record; undefined if there are no records. */
  respond(baseOffset: number | undefined): Omit<AttachSessionResponse, 'hasAuthorizer'>;
}

/** Creates a session, or moves it to a new connection. Requests from the previous connection are then rejected. */
export function decideAttach(
  znodes: ZnodesImage,
  { sessionId, timeoutMs, password }: AttachSessionRequest,
  lastZxid: number,
): AttachDecision {
  const known = sessionId === undefined ? undefined : znodes.session(sessionId);
  if (sessionId !== undefined && known === undefined) {
    return { records: [], respond: () => ({ session: undefined, zxid: lastZxid }) };
  }
  const attachment = (known?.attachment ?? 0) + 1;
  const secret = password === undefined ? {} : { password };
  const identity = sessionId === undefined ? secret : { sessionId };
  return {
    records: [{ type: 'ZookeeperSessionRecord', ...identity, timeoutMs, attachment }],
    respond: (baseOffset = 0) => ({
      session: { sessionId: sessionId ?? baseOffset, attachment },
      zxid: baseOffset + 1,
    }),
  };
}

/** Maximum number of ephemeral znodes deleted in one decision, unless a single session owns more. */
const EPHEMERALS_MAX = 5_000;

/**
 * Returns the records that end expired sessions, skipping any that have since moved to another connection. Stops at
 * `EPHEMERALS_MAX`, because every node blocks while it deletes the ephemeral znodes of one decision.
 */
export function decideExpiry(znodes: ZnodesImage, silent: readonly AttachedSession[]): readonly MetadataRecord[] {
  const records: MetadataRecord[] = [];
  let ephemerals = 0;
  for (const { sessionId, attachment } of silent) {
    const session = znodes.session(sessionId);
    if (session?.attachment !== attachment) continue;
    ephemerals += session.ephemerals.size;
    if (records.length > 0 && ephemerals > EPHEMERALS_MAX) break;
    records.push({ type: 'EndZookeeperSessionRecord', sessionId });
  }
  return records;
}

/** Maximum total path length in one deletion of expired znodes: far below the size limit of a metadata batch. */
const PATHS_LENGTH_MAX = 1_000_000;

/**
 * Returns the records that delete emptied container znodes and expired TTL znodes: at most `countMax`, and fewer if the
 * paths are long.
 */
export function decideZnodeExpiry(znodes: ZnodesImage, nowMs: number, countMax: number): readonly MetadataRecord[] {
  const perished: string[] = [];
  let length = 0;
  for (const path of znodes.perishable) {
    if (perished.length >= countMax || length >= PATHS_LENGTH_MAX) break;
    if (!isZnodeExpired(znodes.existing(path), nowMs)) continue;
    perished.push(path);
    length += path.length;
  }
  if (perished.length === 0) return [];
  const changes = perished.sort().map((path) => ({ kind: 'delete', path }) as const);
  return [{ type: 'ZnodeTransactionRecord', timeMs: nowMs, changes }];
}

function isZnodeExpired({ lifetime, children, childrenCreated, mtimeMs }: StoredZnode, nowMs: number): boolean {
  if (children.size > 0) return false;
  return lifetime.ttlMs === undefined ? childrenCreated > 0 : nowMs - mtimeMs > lifetime.ttlMs;
}
