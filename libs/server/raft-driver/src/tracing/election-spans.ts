import type { Offset } from '@milena/model';
import type { ChannelFailureReason, Span, TraceContext, Tracer } from '@milena/platform';
import type { Leadership, OutgoingRequest, RaftResponse } from '@milena/raft';
import { VoterRequestSpans } from './voter-request-spans';

/**
 * How many consecutive attempts are traced from each role on, until this node is in contact with a leader again. An
 * isolated controller retries its pre-vote forever; the attempt that finally gets further is traced from that point.
 */
const TRACED_ATTEMPTS_MAX = { prospective: 5, candidate: 10, leader: Infinity } as const;

/** Why a controller starts an election, recorded as `milena.election.cause`. */
type Cause =
  | 'startup'
  | 'fetch timeout'
  | 'election timeout'
  | `connection to leader ${'refused' | 'reset'}`
  | 'leader resigned'
  | 'leader shutdown'
  | 'EndQuorumEpoch';

/** How an attempt ends, recorded as `milena.election.outcome`, and whether that marks its span as failed. */
const IS_ERROR = {
  elected: false,
  'handed over': false,
  /** Another controller leads, or has started a later epoch. */
  superseded: false,
  'no majority': true,
  'no successor': true,
  'leadership lost': true,
  shutdown: true,
} as const;

/** This node's part in an election: its attempt to become the active controller, or its wait for a successor. */
interface Election {
  readonly span: Span;
  /**
   * The parent of the requests and steps: `span`, or the EndQuorumEpoch request that caused the attempt. One level
   * deeper, BeginQuorumEpoch would not fit into Jaeger's name column.
   */
  readonly parent: TraceContext | undefined;
  readonly isHandover: boolean;
  /** On the winner: the step in progress, first the commit and then the activation. */
  step?: Span;
  isCommitted?: boolean;
}

/**
 * Traces elections from the role changes of one node. Each attempt is a trace `controller election`. A leader that
 * resigns starts that trace itself, and the candidates continue it from its EndQuorumEpoch request.
 */
export class ElectionSpans {
  readonly #requests: VoterRequestSpans;
  #leadership: Leadership | undefined;
  #election: Election | undefined;
  /** The first sign of trouble since the last contact with a leader. */
  #cause: Cause | undefined = 'startup';
  /** The trace of the EndQuorumEpoch request received since the last contact with a leader. */
  #handover: TraceContext | undefined;
  #attempts = 0;

  constructor(
    private readonly tracer: Tracer,
    private readonly nodeId: number,
  ) {
    this.#requests = new VoterRequestSpans(tracer);
  }

  /** Handles a change of role, epoch or leader. */
  entered(now: Leadership): void {
    const before = this.#leadership ?? now;
    this.#leadership = now;
    this.#endIfOver(before, now);
    const { role, epoch } = now;
    if (role === 'resigned' && before.role === 'leader') this.#begin('leader resigned', { isHandover: true });
    if (role !== 'prospective' && role !== 'candidate' && role !== 'leader') return;
    if (role === before.role && epoch === before.epoch && before !== now) return;
    if (this.#election === undefined && this.#attempts < TRACED_ATTEMPTS_MAX[role]) {
      this.#attempts += 1;
      this.#begin(before.role === 'follower' ? 'fetch timeout' : 'election timeout', { isHandover: false });
    }
    this.#election?.span.addEvent(`became ${role}`, { 'milena.raft.epoch': epoch });
    if (role === 'leader' && this.#election !== undefined) this.#resetCause();
  }

  /**
   * Starts the span `first commit` once the winner has sent BeginQuorumEpoch, and returns it as the trace of the
   * epoch's first batch. Jaeger sorts by start time, so an earlier start would put every replica's Fetch above those
   * requests.
   */
  announced({ role, epoch }: Leadership): TraceContext | undefined {
    const election = this.#election;
    const isWinner = role === 'leader' && this.#leadership?.role === role && this.#leadership.epoch === epoch;
    if (!isWinner || election === undefined || election.step !== undefined) return undefined;
    election.step = this.tracer.startSpan('first commit', { parent: election.parent });
    return election.step.context;
  }

  /** Returns the trace for the LeaderChange record, which the state machine writes before it reports its new role. */
  won(): TraceContext | undefined {
    // A single voter wins within one event, so its attempt has no span yet.
    if (this.#election?.isHandover === true) this.#end('no successor');
    if (this.#election === undefined) this.#begin('election timeout', { isHandover: false });
    return this.#election?.span.context;
  }

  committed(highWatermark: Offset): void {
    const election = this.#election;
    if (election?.step === undefined || election.isCommitted === true || !this.#isInOwnEpoch(highWatermark)) return;
    election.isCommitted = true;
    election.step.end();
    election.step = this.tracer.startSpan('activate', { parent: election.parent });
  }

  /** Records that the listeners have received everything before `end`, and `onLeader` if that was due. */
  delivered(end: Offset): void {
    if (this.#election?.isCommitted === true && this.#isInOwnEpoch(end)) this.#end('elected');
  }

  /** Returns the client span of a request, if the request is part of a traced election. */
  sending(request: OutgoingRequest): Span | undefined {
    return this.#election && this.#requests.sending(request, this.#election.parent);
  }

  responded({ correlationId, nodeId }: OutgoingRequest, response: RaftResponse): void {
    this.#requests.responded(correlationId, response);
    if (response.type !== 'fetch') return;
    if (response.error === 'NONE') this.#resetCause();
    else if (response.error === 'NOT_LEADER_OR_FOLLOWER') this.#suspect(nodeId, 'leader resigned');
  }

  failed({ correlationId, nodeId }: OutgoingRequest, reason: ChannelFailureReason): void {
    this.#requests.failed(correlationId, reason);
    if (reason === 'refused' || reason === 'reset') this.#suspect(nodeId, `connection to leader ${reason}`);
  }

  peerSuspected(nodeId: number): void {
    this.#suspect(nodeId, 'connection to leader reset');
  }

  /** Handles an EndQuorumEpoch request of the leader of `epoch`. */
  leaderResigned(epoch: number, trace: TraceContext | undefined): void {
    if (epoch < (this.#leadership?.epoch ?? 0)) return;
    this.#cause = 'EndQuorumEpoch';
    this.#handover = trace;
    // A pre-vote that began just before the request arrived has a trace of its own. The vote belongs to the handover.
    if (trace !== undefined && this.#leadership?.role === 'prospective') this.#end('superseded');
  }

  shuttingDown(): void {
    if (this.#leadership?.role === 'leader') this.#cause = 'leader shutdown';
  }

  close(): void {
    this.#end('shutdown');
    this.#requests.close();
  }

  #isInOwnEpoch(end: Offset): boolean {
    return end > (this.#leadership?.epochStartOffset ?? Infinity);
  }

  #suspect(nodeId: number, cause: Cause): void {
    if (nodeId === this.#leadership?.leaderId) this.#cause ??= cause;
  }

  #resetCause(): void {
    this.#cause = undefined;
    this.#handover = undefined;
    this.#attempts = 0;
  }

  #begin(defaultCause: Cause, { isHandover }: { readonly isHandover: boolean }): void {
    const parent = this.#handover;
    this.#cause ??= defaultCause;
    const name = parent === undefined ? 'controller election' : 'election';
    const attributes = { 'milena.node.id': this.nodeId, 'milena.election.cause': this.#cause };
    const span = this.tracer.startSpan(name, { parent, attributes });
    this.#election = { span, parent: parent ?? span.context, isHandover };
  }

  #endIfOver(before: Leadership, { role, epoch, leaderId }: Leadership): void {
    if (this.#election?.isHandover === true) {
      if (role === 'follower') this.#end('handed over');
      else if (role !== 'resigned' && role !== 'unattached') this.#end('no successor');
    } else if (before.role === 'leader') {
      if (role !== 'leader') this.#end('leadership lost');
    } else if (role === 'follower' || role === 'unattached') {
      const isSuperseded = epoch > before.epoch || (leaderId !== undefined && leaderId !== before.leaderId);
      this.#end(isSuperseded ? 'superseded' : 'no majority');
    } else if (role === 'prospective' && before.role === 'candidate') this.#end('no majority');
  }

  #end(outcome: keyof typeof IS_ERROR): void {
    if (this.#election === undefined) return;
    const { span, step } = this.#election;
    const { epoch = 0, leaderId } = this.#leadership ?? {};
    const error = IS_ERROR[outcome] ? outcome : undefined;
    this.#election = undefined;
    this.#requests.electionEnded();
    step?.end(error);
    span.setAttribute('milena.election.outcome', outcome);
    span.setAttribute('milena.raft.epoch', epoch);
    if (leaderId !== undefined) span.setAttribute('milena.raft.leader.id', leaderId);
    span.end(error);
  }
}
