import { failure, KeyCounts, success, type Result, type Uuid } from '@milena/model';
import type { Clock } from '@milena/platform';

/** Session epoch of a request that begins a session. */
export const BEGINS = 0;
/** Session epoch of a request that ends one. */
export const ENDS = -1;
/** Epochs begin anew after the highest one. */
const EPOCH_MAX = 2 ** 31 - 1;
/** A member that asked for nothing for so long is gone, if its place is needed. */
const IDLE_MS = 300_000;

/** A partition as sessions name it. */
export interface SessionPartition {
  readonly topicId: Uuid;
  readonly partition: number;
}

/** What a request says of its session. */
export interface SessionStep {
  readonly groupId: string;
  readonly memberId: string;
  readonly epoch: number;
  /** Aborted when the member's connection is closed. */
  readonly closed: AbortSignal;
}

/** The partitions that a member fetches from this broker, so that it need not name them each time. */
export interface ShareSession extends SessionStep {
  readonly partitions: ReadonlyMap<string, SessionPartition>;
}

interface Known extends SessionStep {
  readonly partitions: Map<string, SessionPartition>;
  epoch: number;
  usedMs: number;
  readonly onClosed: () => void;
}

/** The sessions of members of share groups with this broker (KIP-932). */
export class ShareSessions {
  /** Used last at the end. */
  readonly #sessions = new Map<string, Known>();
  readonly #members = new KeyCounts<string>();

  constructor(
    private readonly clock: Clock,
    private readonly sessionsMax: number,
    /** Somebody's session is over without its saying so. */
    private readonly onLost: (session: ShareSession) => void,
  ) {}

  /** Whether any member of a group fetches from here. */
  hasGroup(groupId: string): boolean {
    return this.#members.has(groupId);
  }

  /**
   * Takes the next step of a session, or begins one. SHARE_SESSION_NOT_FOUND, INVALID_SHARE_SESSION_EPOCH, and
   * SHARE_SESSION_LIMIT_REACHED when there is no place for another one.
   */
  next(
    step: SessionStep,
    { added, removed }: { added: readonly SessionPartition[]; removed: readonly SessionPartition[] },
  ): Result<ShareSession> {
    const session = step.epoch === BEGINS ? this.#begin(step) : this.#goOn(step);
    if (!session.ok) return session;
    const { partitions } = session.value;
    for (const partition of added) partitions.set(nameOf(partition), partition);
    for (const partition of removed) partitions.delete(nameOf(partition));
    return session;
  }

  /** Ends a session. */
  end(step: SessionStep): Result<ShareSession> {
    const name = sessionName(step);
    const session = this.#sessions.get(name);
    if (session === undefined) return notFound();
    this.#drop(name, session);
    return success(session);
  }

  #begin(step: SessionStep): Result<Known> {
    const name = sessionName(step);
    const before = this.#sessions.get(name);
    if (before !== undefined) this.#drop(name, before);
    if (this.#sessions.size >= this.sessionsMax) this.#dropIdle();
    if (this.#sessions.size >= this.sessionsMax) {
      return failure('SHARE_SESSION_LIMIT_REACHED', `${this.sessionsMax} members fetch from this broker already`);
    }
    if (step.closed.aborted) return notFound();
    const { groupId, memberId, closed } = step;
    const onClosed = (): void => this.#lose(name, session);
    const member = { groupId, memberId, closed, partitions: new Map() };
    const session: Known = { ...member, epoch: 1, usedMs: this.clock.monotonicMs(), onClosed };
    closed.addEventListener('abort', onClosed);
    this.#sessions.set(name, session);
    this.#members.add(groupId);
    return success(session);
  }

  #goOn(step: SessionStep): Result<Known> {
    const name = sessionName(step);
    const session = this.#sessions.get(name);
    if (session === undefined) return notFound();
    if (session.epoch !== step.epoch) {
      return failure('INVALID_SHARE_SESSION_EPOCH', `the session is in epoch ${session.epoch}, not ${step.epoch}`);
    }
    session.epoch = session.epoch === EPOCH_MAX ? 1 : session.epoch + 1;
    session.usedMs = this.clock.monotonicMs();
    this.#sessions.delete(name);
    this.#sessions.set(name, session);
    return success(session);
  }

  /** Clients on machines that died did not close their connections. */
  #dropIdle(): void {
    const [oldest] = this.#sessions;
    if (oldest === undefined || this.clock.monotonicMs() - oldest[1].usedMs < IDLE_MS) return;
    this.#lose(...oldest);
  }

  #lose(name: string, session: Known): void {
    this.#drop(name, session);
    this.onLost(session);
  }

  #drop(name: string, { groupId, closed, onClosed }: Known): void {
    closed.removeEventListener('abort', onClosed);
    this.#sessions.delete(name);
    this.#members.remove(groupId);
  }
}

function sessionName({ groupId, memberId }: SessionStep): string {
  return `${groupId.length}:${groupId}${memberId}`;
}

function nameOf({ topicId, partition }: SessionPartition): string {
  return `${topicId}:${partition}`;
}

function notFound(): Result<never> {
  return failure('SHARE_SESSION_NOT_FOUND', 'the member has no session with this broker');
}
