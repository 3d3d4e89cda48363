import { TOPIC_NAME_MAX_LENGTH } from '@milena/controller';
import type { fetch, RequestOf } from '@milena/kafka-protocol';
import { failure, success, type Result } from '@milena/model';
import type { Platform } from '@milena/platform';
import { FetchSession } from './fetch-session';

type FetchRequest = RequestOf<typeof fetch>;

/** Session epochs of full fetch requests: 0 creates a session, -1 uses none. */
const INITIAL_EPOCH = 0;
const FINAL_EPOCH = -1;
const INT32_MAX = 0x7fffffff;
/** A session that has been unused this long may be evicted, as in Kafka. */
const UNUSED_MS = 120_000;
/** Maximum number of partitions in all sessions together; about 30 MB. */
const PARTITIONS_MAX = 100_000;

/**
 * The broker's fetch session cache (KIP-227). If the cache is full, a client gets no session and continues with full
 * fetch requests.
 */
export class FetchSessions {
  /** Least recently used first. */
  readonly #sessions = new Map<number, FetchSession>();
  #partitions = 0;

  /** @param slots `max.incremental.fetch.session.cache.slots` */
  constructor(
    private readonly platform: Pick<Platform, 'clock' | 'random'>,
    private readonly slots: number,
  ) {}

  /**
   * Creates or continues the session of a request, and applies the request to it. Returns undefined if the request is
   * served without a session. After each of these errors the client sends a full request:
   * - FETCH_SESSION_ID_NOT_FOUND: the session is unknown or no longer fits in the cache
   * - INVALID_FETCH_SESSION_EPOCH: the epoch is not the expected one
   * - FETCH_SESSION_TOPIC_ID_ERROR: the client switched between topic names and topic ids
   */
  of(request: FetchRequest, hasTopicIds: boolean): Result<FetchSession | undefined> {
    const { sessionId, sessionEpoch } = request;
    const known = this.#sessions.get(sessionId);
    if (sessionEpoch === INITIAL_EPOCH || sessionEpoch === FINAL_EPOCH) {
      if (known !== undefined) this.#remove(known);
      if (sessionEpoch === FINAL_EPOCH) return success(undefined);
      const begun = new FetchSession(this.#newId(), hasTopicIds);
      begun.update({ topics: request.topics, forgottenTopicsData: [] });
      return success(this.#tryCache(begun, request) ? begun : undefined);
    }
    if (known === undefined) return failure('FETCH_SESSION_ID_NOT_FOUND', `fetch session ${sessionId} does not exist`);
    if (known.epoch !== sessionEpoch)
      return failure('INVALID_FETCH_SESSION_EPOCH', `expected fetch session epoch ${known.epoch}`);
    if (known.hasTopicIds !== hasTopicIds)
      return failure('FETCH_SESSION_TOPIC_ID_ERROR', 'a fetch session cannot mix topic names and topic ids');
    this.#remove(known);
    known.epoch = sessionEpoch === INT32_MAX ? 1 : sessionEpoch + 1;
    known.update(request);
    if (known.size === 0) return success(undefined);
    return this.#tryCache(known, request)
      ? success(known)
      : failure('FETCH_SESSION_ID_NOT_FOUND', 'the fetch session cache is full');
  }

  /**
   * Caches a session, evicting unused ones if necessary. Returns false if it does not fit, or if the request has an
   * overlong topic name.
   */
  #tryCache(session: FetchSession, request: FetchRequest): boolean {
    session.usedMs = this.platform.clock.monotonicMs();
    if (request.topics.some(({ topic }) => topic.length > TOPIC_NAME_MAX_LENGTH)) return false;
    while (this.#sessions.size >= this.slots || this.#partitions + session.size > PARTITIONS_MAX) {
      const [oldest] = this.#sessions.values();
      if (oldest === undefined || session.usedMs - oldest.usedMs < UNUSED_MS) return false;
      this.#remove(oldest);
    }
    this.#sessions.set(session.id, session);
    this.#partitions += session.size;
    return true;
  }

  #remove({ id, size }: FetchSession): void {
    this.#sessions.delete(id);
    this.#partitions -= size;
  }

  /**
   * Session ids are random, so that a client of this broker's previous incarnation cannot continue another client's
   * session.
   */
  #newId(): number {
    const id = 1 + this.platform.random.below(INT32_MAX);
    return this.#sessions.has(id) ? this.#newId() : id;
  }
}
