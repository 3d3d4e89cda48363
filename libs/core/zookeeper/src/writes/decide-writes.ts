import type { MetadataRecord, ZnodesImage } from '@milena/metadata';
import type { Steps } from '@milena/model';
import { KafkaMount } from '../projection/kafka-mount';
import type { Reply } from '../protocol/reply';
import { createAccessCheck } from './access';
import { applyWrite, parseWrite, type ParsedWrite } from './apply-write';
import type { StepContext } from './decide-step';
import { encodeSettledReply, type ProvisionalReply } from './settled-reply';
import type { ClientWrites, SessionState, WriteZnodesRequest, WriteZnodesResponse } from './write-requests';
import { provisionalZxid, settledZxid, ZnodeDraft, type DraftLimits } from './znode-draft';

/** The records and the response for a batch of client writes. */
export interface WriteDecision {
  readonly records: readonly MetadataRecord[];
  /** Builds the response. `baseOffset` is the offset of the first record; undefined if there are no records. */
  respond(baseOffset: number | undefined): Steps<WriteZnodesResponse>;
}

/** Time and limits for `decideWrites`. */
export interface WriteSettings {
  /** Current time, in ms since the Unix epoch. */
  readonly nowMs: number;
  /** Maximum total size of all znodes. */
  readonly sizeInBytesMax: number;
  /** Maximum bytes that the decision may append to the log. Default: `DEFAULT_CHANGE_BYTES_MAX`. */
  readonly changeBytesMax?: number;
  /** Whether a change that exceeds a hard quota fails (ZooKeeper's `enforceQuota`). Default: false. */
  readonly enforcesQuota?: boolean;
  /** zxid of the latest change before the decision. */
  readonly lastZxid: number;
}

/** Maximum bytes that one decision may append: slightly below the default size limit of a metadata batch. */
export const DEFAULT_CHANGE_BYTES_MAX = 7 * 1024 * 1024;
/** Size above which further clients are deferred to the next decision, so that none fails because of others' writes. */
const SHARED_BYTES_MAX = DEFAULT_CHANGE_BYTES_MAX / 2;

/** Returns whether a session is live on this connection, has moved to another one, or has expired. */
export function sessionState(znodes: ZnodesImage, { sessionId, attachment }: ClientWrites['session']): SessionState {
  const session = znodes.session(sessionId);
  if (session === undefined) return 'expired';
  return session.attachment === attachment ? 'live' : 'moved';
}

/**
 * Processes client write requests in order. Each is a separate transaction with its own zxid, and sees the effects of
 * the earlier ones.
 */
export function* decideWrites(
  before: ZnodesImage,
  { clients, kafkaChroot }: WriteZnodesRequest,
  settings: WriteSettings,
): Steps<WriteDecision> {
  const { nowMs, sizeInBytesMax, changeBytesMax = DEFAULT_CHANGE_BYTES_MAX, lastZxid } = settings;
  const { enforcesQuota = false } = settings;
  const draft = new WritesDraft(before, nowMs, { sizeInBytesMax, changeBytesMax });
  const mount = new KafkaMount(kafkaChroot).effectiveFor(before);
  const decided: DecidedClient[] = [];
  for (const client of clients) {
    if (decided.length > 0 && draft.changeBytes + bytesOf(client) > SHARED_BYTES_MAX) break;
    decided.push(yield* draft.decide(client, { mount, enforcesQuota }));
  }
  const { records } = draft;
  return {
    records,
    // A zxid is an offset plus one, so the first record's offset is the zxid of the change before it.
    *respond(baseOffset = lastZxid) {
      const settle = (zxid: number): number => settledZxid(zxid, baseOffset);
      const responses: WriteZnodesResponse['clients'][number][] = [];
      for (const { sessionState: state, replies } of decided) {
        const packets: Buffer[] = [];
        for (const reply of replies) packets.push(yield* encodeSettledReply(reply, settle));
        responses.push({ sessionState: state, packets });
      }
      return { clients: responses, zxid: settle(provisionalZxid(records.length)) };
    },
  };
}

function bytesOf({ packets }: ClientWrites): number {
  return packets.reduce((sum, { length }) => sum + length, 0);
}

function* withoutSession(
  znodes: ZnodesImage,
  sessionId: number,
  moment: { readonly zxid: number; readonly timeMs: number },
): Steps<ZnodesImage> {
  const editor = znodes.edit();
  yield* editor.endSession(sessionId, moment);
  return yield* editor.finishInSteps();
}

interface DecidedClient {
  readonly sessionState: SessionState;
  readonly replies: readonly ProvisionalReply[];
}

/** The records of one decision so far, and the znodes with those records applied. */
class WritesDraft {
  readonly records: MetadataRecord[] = [];
  #changeBytes = 0;
  /** Applies the last record to `image`. Only a further request needs that, so a large last one is spared the work. */
  #applyLast: Steps<ZnodesImage> | undefined;

  constructor(
    private image: ZnodesImage,
    private readonly timeMs: number,
    private readonly limits: DraftLimits,
  ) {}

  *#znodes(): Steps<ZnodesImage> {
    if (this.#applyLast !== undefined) this.image = yield* this.#applyLast;
    this.#applyLast = undefined;
    return this.image;
  }

  /** Upper bound on the size of the records in the log. */
  get changeBytes(): number {
    return this.#changeBytes;
  }

  /** Processes the requests of one client. Requests after a closeSession are dropped. */
  *decide(
    { session, identities, packets }: ClientWrites,
    rules: Pick<StepContext, 'mount' | 'enforcesQuota'>,
  ): Steps<DecidedClient> {
    const state = sessionState(yield* this.#znodes(), session);
    if (state !== 'live') return { sessionState: state, replies: [] };
    const { sessionId } = session;
    const isAllowed = createAccessCheck(identities);
    const replies: ProvisionalReply[] = [];
    for (const packet of packets) {
      const { xid, request } = parseWrite(packet);
      const isEnd = request?.operation === 'closeSession';
      const reply = isEnd
        ? yield* this.#end(sessionId)
        : yield* this.#transact(request, { sessionId, identities, isAllowed, ...rules });
      replies.push({ xid, zxid: provisionalZxid(this.records.length), reply });
      if (isEnd) break;
    }
    return { sessionState: state, replies };
  }

  *#transact(request: ParsedWrite['request'], context: StepContext): Steps<Reply> {
    const remaining = { ...this.limits, changeBytesMax: this.limits.changeBytesMax - this.#changeBytes };
    const draft = new ZnodeDraft(yield* this.#znodes(), this.#nextMoment(), remaining);
    const reply = yield* applyWrite(draft, request, context);
    if (draft.changes.length > 0) {
      this.records.push({ type: 'ZnodeTransactionRecord', timeMs: this.timeMs, changes: draft.changes });
      this.#applyLast = draft.znodes.finishInSteps();
      this.#changeBytes += draft.changeBytes;
    }
    return reply;
  }

  *#end(sessionId: number): Steps<Reply> {
    this.#applyLast = withoutSession(yield* this.#znodes(), sessionId, this.#nextMoment());
    this.records.push({ type: 'EndZookeeperSessionRecord', sessionId });
    return { kind: 'nothing' };
  }

  #nextMoment() {
    return { zxid: provisionalZxid(this.records.length + 1), timeMs: this.timeMs };
  }
}
