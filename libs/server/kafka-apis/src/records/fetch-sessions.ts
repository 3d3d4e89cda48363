import { TOPIC_NAME_MAX_LENGTH } from '@milena/controller';
import type { fetch, RequestOf } from '@milena/kafka-protocol';
import { failure, success, type Result } from '@milena/model';
import type { Platform } from '@milena/platform';
import { FetchSession } from './fetch-session';

type FetchRequest = RequestOf<typeof fetch>;

/** Epochs of full requests: one that wants a new session, one that wants none. */
const [INITIAL_EPOCH, FINAL_EPOCH] = [0, -1];
const INT32_MAX = 0x7fffffff;
/** A session that nobody has used for so long makes room, as Kafka's may. */
const UNUSED_MS = 120_000;
/** Of all sessions together; some 30 MB. */
const PARTITIONS_MAX = 100_000;

/** The fetch sessions of a broker's clients (KIP-227). Who finds no room is answered without one, and goes on with full requests. */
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
   * The session that a request begins or continues, with the request taken in; undefined when it is to be answered as it stands.
   * Failures, after which clients send a full request: FETCH_SESSION_ID_NOT_FOUND, also when the session has outgrown its room;
   * INVALID_FETCH_SESSION_EPOCH; FETCH_SESSION_TOPIC_ID_ERROR when topics are named otherwise than before.
   */
  of(request: FetchRequest, hasTopicIds: boolean): Result<FetchSession | undefined> {
    const { sessionId, sessionEpoch } = request;
    const known = this.#sessions.get(sessionId);
    if (sessionEpoch === INITIAL_EPOCH || sessionEpoch === FINAL_EPOCH) {
      if (known !== undefined) this.#remove(known);
      if (sessionEpoch === FINAL_EPOCH) return success(undefined);
      const begun = new FetchSession(this.#newId(), hasTopicIds);
      begun.update({ topics: request.topics, forgottenTopicsData: [] });
      return success(this.#keep(begun, request) ? begun : undefined);
    }
    if (known === undefined) return failure('FETCH_SESSION_ID_NOT_FOUND', `there is no session ${sessionId}`);
    if (known.epoch !== sessionEpoch) return failure('INVALID_FETCH_SESSION_EPOCH', `${known.epoch} is next`);
    if (known.hasTopicIds !== hasTopicIds) return failure('FETCH_SESSION_TOPIC_ID_ERROR', 'names and ids are mixed');
    this.#remove(known);
    known.epoch = sessionEpoch === INT32_MAX ? 1 : sessionEpoch + 1;
    known.update(request);
    if (known.size === 0) return success(undefined);
    return this.#keep(known, request) ? success(known) : failure('FETCH_SESSION_ID_NOT_FOUND', 'there is no room');
  }

  /** False when there is no room for the session, or for a name that the request has brought into it. */
  #keep(session: FetchSession, request: FetchRequest): boolean {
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

  /** Drawn, so that a client of this broker's former life continues nobody else's. */
  #newId(): number {
    const id = 1 + this.platform.random.below(INT32_MAX);
    return this.#sessions.has(id) ? this.#newId() : id;
  }
}
