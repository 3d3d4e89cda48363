import { failure, KeyCounts, success, type ErrorName, type Result, type Uuid } from '@milena/model';
import type { Clock } from '@milena/platform';

/** The share session epoch that opens a session. */
export const INITIAL_SESSION_EPOCH = 0;
/** The share session epoch that closes a session. */
export const FINAL_SESSION_EPOCH = -1;
/** The largest session epoch. The next one is 1. */
const EPOCH_MAX = 2 ** 31 - 1;
/** A session that is idle for this long can be evicted when the session limit is reached. */
const IDLE_MS = 300_000;

export interface SessionPartition {
  readonly topicId: Uuid;
  readonly partition: number;
}

export interface SessionRequest {
  readonly groupId: string;
  readonly memberId: string;
  readonly epoch: number;
  /** Aborted when the member's connection is closed. */
  readonly closed: AbortSignal;
}

/** A share session: the partitions that a member fetches from this broker, so that requests need not list them. */
export interface ShareSession extends SessionRequest {
  readonly partitions: ReadonlyMap<string, SessionPartition>;
  /** Keys of the partitions that the next response lists even without records: new ones, and those that had an error. */
  readonly unreported: Set<string>;
}

interface CachedSession extends ShareSession {
  readonly partitions: Map<string, SessionPartition>;
  epoch: number;
  usedMs: number;
  readonly onClosed: () => void;
}

/** The cache of this broker's share sessions (KIP-932). */
export class ShareSessions {
  /** Sessions in order of use, least recent first. */
  readonly #sessions = new Map<string, CachedSession>();
  readonly #members = new KeyCounts<string>();

  constructor(
    private readonly clock: Clock,
    private readonly sessionsMax: number,
    /** Called when a session ends through disconnection or eviction, not at the member's request. */
    private readonly onLost: (session: ShareSession) => void,
  ) {}

  /** Whether any member of a group has a session with this broker. */
  hasGroup(groupId: string): boolean {
    return this.#members.has(groupId);
  }

  /**
   * Opens a session or advances its epoch, and updates its partitions. Errors: SHARE_SESSION_NOT_FOUND,
   * INVALID_SHARE_SESSION_EPOCH, SHARE_SESSION_LIMIT_REACHED.
   */
  next(
    step: SessionRequest,
    { added, removed }: { added: readonly SessionPartition[]; removed: readonly SessionPartition[] },
  ): Result<ShareSession> {
    const session = step.epoch === INITIAL_SESSION_EPOCH ? this.#begin(step) : this.#advance(step);
    if (!session.ok) return session;
    const { partitions, unreported } = session.value;
    for (const partition of added) {
      const name = nameOf(partition);
      if (!partitions.has(name)) unreported.add(name);
      partitions.set(name, partition);
    }
    for (const name of removed.map(nameOf)) {
      partitions.delete(name);
      unreported.delete(name);
    }
    return session;
  }

  end(step: SessionRequest): Result<ShareSession> {
    const name = sessionName(step);
    const session = this.#sessions.get(name);
    if (session === undefined) return notFound();
    this.#drop(name, session);
    return success(session);
  }

  #begin(step: SessionRequest): Result<CachedSession> {
    const name = sessionName(step);
    const before = this.#sessions.get(name);
    if (before !== undefined) this.#drop(name, before);
    if (this.#sessions.size >= this.sessionsMax) this.#dropIdle();
    if (this.#sessions.size >= this.sessionsMax) {
      return failure(
        'SHARE_SESSION_LIMIT_REACHED',
        `This broker has reached its limit of ${this.sessionsMax} share sessions (group.share.max.share.sessions).`,
      );
    }
    if (step.closed.aborted) return notFound();
    const { groupId, memberId, closed } = step;
    const onClosed = (): void => this.#lose(name, session);
    const member = { groupId, memberId, closed, partitions: new Map(), unreported: new Set<string>() };
    const session: CachedSession = { ...member, epoch: 1, usedMs: this.clock.monotonicMs(), onClosed };
    closed.addEventListener('abort', onClosed);
    this.#sessions.set(name, session);
    this.#members.add(groupId);
    return success(session);
  }

  #advance(step: SessionRequest): Result<CachedSession> {
    const name = sessionName(step);
    const session = this.#sessions.get(name);
    if (session === undefined) return notFound();
    if (session.epoch !== step.epoch) {
      return failure(
        'INVALID_SHARE_SESSION_EPOCH',
        `Expected share session epoch ${session.epoch}, but got ${step.epoch}.`,
      );
    }
    session.epoch = session.epoch === EPOCH_MAX ? 1 : session.epoch + 1;
    session.usedMs = this.clock.monotonicMs();
    this.#sessions.delete(name);
    this.#sessions.set(name, session);
    return success(session);
  }

  /**
   * Evicts the least recently used session if it is idle. A client on a crashed machine never closes its connection.
   */
  #dropIdle(): void {
    const [oldest] = this.#sessions;
    if (oldest === undefined || this.clock.monotonicMs() - oldest[1].usedMs < IDLE_MS) return;
    this.#lose(...oldest);
  }

  #lose(name: string, session: CachedSession): void {
    this.#drop(name, session);
    this.onLost(session);
  }

  #drop(name: string, { groupId, closed, onClosed }: CachedSession): void {
    closed.removeEventListener('abort', onClosed);
    this.#sessions.delete(name);
    this.#members.remove(groupId);
  }
}

/**
 * Notes the results of a fetch in its session. Returns the partitions without a result that the response must list too,
 * as Kafka's does: those that are new in the session, and those whose error has ended.
 */
export function takeUnreported(
  { partitions, unreported }: ShareSession,
  results: readonly (SessionPartition & { readonly error: ErrorName })[],
): readonly SessionPartition[] {
  for (const result of results) unreported.delete(nameOf(result));
  const empty = [...unreported].flatMap((name) => partitions.get(name) ?? []);
  unreported.clear();
  for (const result of results) if (result.error !== 'NONE') unreported.add(nameOf(result));
  return empty;
}

function sessionName({ groupId, memberId }: SessionRequest): string {
  return `${groupId.length}:${groupId}${memberId}`;
}

function nameOf({ topicId, partition }: SessionPartition): string {
  return `${topicId}:${partition}`;
}

function notFound(): Result<never> {
  return failure('SHARE_SESSION_NOT_FOUND', 'The member has no share session with this broker.');
}
