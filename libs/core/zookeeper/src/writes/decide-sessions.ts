import type { MetadataRecord, StoredZnode, ZnodesImage } from '@milena/metadata';
import type { AttachedSession, AttachSessionRequest, AttachSessionResponse } from './write-requests';

/** What an attachment comes to. */
export interface AttachDecision {
  readonly records: readonly MetadataRecord[];
  /** `baseOffset` is where the first record stands; undefined when there are none. */
  respond(baseOffset: number | undefined): AttachSessionResponse;
}

/** Begins a session, or has another connection carry it: what the former one still sends is refused from here on. */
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

/** Ephemeral znodes that end in one decision, but for a session that has more by itself. */
const EPHEMERALS_MAX = 5_000;

/**
 * Ends sessions that gave no sign of life, but those that another connection has taken up meanwhile; not all of them when
 * they have very many ephemeral znodes: every node deletes those in one go, and does nothing else in that time.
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

/** Characters of all paths in one deletion of what perished: far below what a batch of the log may have. */
const PATHS_LENGTH_MAX = 1_000_000;

/**
 * Deletes containers that have had children and have none, and znodes whose time to live is over: up to `countMax`, and fewer
 * where paths are long.
 */
export function decidePerished(znodes: ZnodesImage, nowMs: number, countMax: number): readonly MetadataRecord[] {
  const perished: string[] = [];
  let length = 0;
  for (const path of znodes.perishable) {
    if (perished.length >= countMax || length >= PATHS_LENGTH_MAX) break;
    if (!hasPerished(znodes.existing(path), nowMs)) continue;
    perished.push(path);
    length += path.length;
  }
  if (perished.length === 0) return [];
  const changes = perished.sort().map((path) => ({ kind: 'delete', path }) as const);
  return [{ type: 'ZnodeTransactionRecord', timeMs: nowMs, changes }];
}

function hasPerished({ lifetime, children, childrenCreated, mtimeMs }: StoredZnode, nowMs: number): boolean {
  if (children.size > 0) return false;
  return lifetime.ttlMs === undefined ? childrenCreated > 0 : nowMs - mtimeMs > lifetime.ttlMs;
}
