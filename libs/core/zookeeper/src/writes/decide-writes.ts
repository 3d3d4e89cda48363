import type { MetadataRecord, ZnodesImage } from '@milena/metadata';
import { KafkaMount } from '../projection/kafka-mount';
import { encodeReply, type Reply } from '../protocol/reply';
import { createAccessCheck } from './access';
import { answerWrite, readWrite, type ReadWrite } from './answer-write';
import type { StepContext } from './decide-step';
import { settledReply } from './settled-reply';
import type { ClientWrites, SessionState, WriteZnodesRequest, WriteZnodesResponse } from './write-requests';
import { provisionalZxid, settledZxid, ZnodeDraft, type DraftRoom } from './znode-draft';

/** What the requests of clients come to. */
export interface WriteDecision {
  readonly records: readonly MetadataRecord[];
  /** `baseOffset` is where the first record stands; undefined when there are none. */
  respond(baseOffset: number | undefined): WriteZnodesResponse;
}

/** What decides beside the znodes. */
export interface WriteSettings {
  /** Ms since 1970. */
  readonly nowMs: number;
  /** What all znodes together may take. */
  readonly sizeInBytesMax: number;
  /** Most bytes that the decision may append to the log; DEFAULT_CHANGE_BYTES_MAX if absent. */
  readonly changeBytesMax?: number;
  /** Whether a change beyond a hard quota fails (ZooKeeper's `enforceQuota`); false if absent. */
  readonly enforcesQuota?: boolean;
  /** zxid of the newest change before the decision. */
  readonly lastZxid: number;
}

/** Most bytes that one decision may append: a little less than the default limit of a metadata batch. */
export const DEFAULT_CHANGE_BYTES_MAX = 7 * 1024 * 1024;
/** Beyond it clients wait for the next decision: nobody is refused for what others write. */
const SHARED_BYTES_MAX = DEFAULT_CHANGE_BYTES_MAX / 2;

/** What a session is to a connection. */
export function sessionState(znodes: ZnodesImage, { sessionId, attachment }: ClientWrites['session']): SessionState {
  const session = znodes.session(sessionId);
  if (session === undefined) return 'expired';
  return session.attachment === attachment ? 'live' : 'moved';
}

/** Decides the requests of clients in order: each is a transaction of its own, with a zxid of its own, and sees those before it. */
export function decideWrites(
  before: ZnodesImage,
  { clients, kafkaChroot }: WriteZnodesRequest,
  { nowMs, sizeInBytesMax, changeBytesMax = DEFAULT_CHANGE_BYTES_MAX, enforcesQuota = false, lastZxid }: WriteSettings,
): WriteDecision {
  const draft = new WritesDraft(before, nowMs, { sizeInBytesMax, changeBytesMax });
  const mount = new KafkaMount(kafkaChroot).effectiveFor(before);
  const decided: DecidedClient[] = [];
  for (const client of clients) {
    if (decided.length > 0 && draft.changeBytes + bytesOf(client) > SHARED_BYTES_MAX) break;
    decided.push(draft.decide(client, { mount, enforcesQuota }));
  }
  const { records } = draft;
  return {
    records,
    // The offset of the first record is the zxid of what is right before it.
    respond(baseOffset = lastZxid) {
      const settle = (zxid: number): number => settledZxid(zxid, baseOffset);
      return {
        clients: decided.map(({ sessionState: state, replies }) => ({
          sessionState: state,
          packets: replies.map(({ xid, zxid, reply }) =>
            encodeReply({ xid, zxid: settle(zxid) }, settledReply(reply, settle)),
          ),
        })),
        zxid: settle(provisionalZxid(records.length)),
      };
    },
  };
}

function bytesOf({ packets }: ClientWrites): number {
  return packets.reduce((sum, { length }) => sum + length, 0);
}

interface DecidedClient {
  readonly sessionState: SessionState;
  readonly replies: readonly { readonly xid: number; readonly zxid: number; readonly reply: Reply }[];
}

/** The records of one decision, and the znodes with them. */
class WritesDraft {
  readonly records: MetadataRecord[] = [];
  #changeBytes = 0;
  /** Applies the last record to `image`. Only a further request needs that, so a large last one is spared the work. */
  #applyLast: (() => ZnodesImage) | undefined;

  constructor(
    private image: ZnodesImage,
    private readonly timeMs: number,
    private readonly limits: DraftRoom,
  ) {}

  private get znodes(): ZnodesImage {
    this.image = this.#applyLast?.() ?? this.image;
    this.#applyLast = undefined;
    return this.image;
  }

  /** What the records take in the log at most. */
  get changeBytes(): number {
    return this.#changeBytes;
  }

  /** Decides what one client asks for; nothing comes behind the end of its session. */
  decide(
    { session, identities, packets }: ClientWrites,
    rules: Pick<StepContext, 'mount' | 'enforcesQuota'>,
  ): DecidedClient {
    const state = sessionState(this.znodes, session);
    if (state !== 'live') return { sessionState: state, replies: [] };
    const { sessionId } = session;
    const isAllowed = createAccessCheck(identities);
    const replies: DecidedClient['replies'][number][] = [];
    for (const packet of packets) {
      const { xid, request } = readWrite(packet);
      const isEnd = request?.operation === 'closeSession';
      const reply = isEnd
        ? this.#end(sessionId)
        : this.#transact(request, { sessionId, identities, isAllowed, ...rules });
      replies.push({ xid, zxid: provisionalZxid(this.records.length), reply });
      if (isEnd) break;
    }
    return { sessionState: state, replies };
  }

  #transact(request: ReadWrite['request'], context: StepContext): Reply {
    const room = { ...this.limits, changeBytesMax: this.limits.changeBytesMax - this.#changeBytes };
    const draft = new ZnodeDraft(this.znodes, this.#nextMoment(), room);
    const reply = answerWrite(draft, request, context);
    if (draft.changes.length > 0) {
      this.records.push({ type: 'ZnodeTransactionRecord', timeMs: this.timeMs, changes: draft.changes });
      this.#applyLast = () => draft.znodes.finish();
      this.#changeBytes += draft.changeBytes;
    }
    return reply;
  }

  #end(sessionId: number): Reply {
    const [editor, moment] = [this.znodes.edit(), this.#nextMoment()];
    this.#applyLast = () => {
      editor.endSession(sessionId, moment);
      return editor.finish();
    };
    this.records.push({ type: 'EndZookeeperSessionRecord', sessionId });
    return { kind: 'nothing' };
  }

  #nextMoment() {
    return { zxid: provisionalZxid(this.records.length + 1), timeMs: this.timeMs };
  }
}
