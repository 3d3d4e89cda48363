import type { NamedMember } from '@milena/groups';
import { clipAttribute, type Span, type SpanAttributes, type Tracer } from '@milena/platform';

/** Maximum number of member spans in a phase. The last members are retained, because the group waited for them. */
const MEMBER_SPANS_MAX = 20;

/** How a rebalance ended. `superseded`: the next one began. `converted`: the group changed its protocol. */
export type RebalanceOutcome = 'stable' | 'empty' | 'superseded' | 'converted' | 'failed';

interface MemberSpan extends NamedMember {
  readonly name: string;
  readonly endMs: number;
}

interface Phase {
  readonly span: Span;
  readonly startMs: number;
  readonly members: MemberSpan[];
  omitted: number;
}

/** The spans of one rebalance: the root, consecutive phases below it, and members below each phase. */
export class RebalanceTrace {
  /** False until the coordinator has formed the generation or computed the target assignment. */
  hasEpoch = false;
  /** The members that have not reached their target assignment, by id. Empty for a classic group. */
  readonly reconciling = new Map<string, NamedMember>();
  readonly #root: Span;
  #phase: Phase | undefined;

  constructor(
    private readonly tracer: Tracer,
    attributes: SpanAttributes,
  ) {
    this.#root = tracer.startSpan('group rebalance', { attributes });
  }

  /** Records the generation or group epoch that the rebalance leads to. */
  setEpoch({ epoch, memberCount, assignor }: { epoch: number; memberCount: number; assignor?: string | undefined }) {
    this.hasEpoch = true;
    this.#root.setAttribute('milena.group.epoch', epoch);
    this.#root.setAttribute('milena.group.members', memberCount);
    if (assignor !== undefined) this.#root.setAttribute('milena.group.assignor', assignor);
  }

  /** Ends the current phase and starts the next. `member` is the one member that the phase concerns. */
  startPhase(name: string, member?: NamedMember): void {
    this.#endPhase();
    const startMs = this.tracer.nowMs();
    const attributes = member === undefined ? {} : attributesOf(member);
    const span = this.tracer.startSpan(name, { parent: this.#root.context, startMs, attributes });
    this.#phase = { span, startMs, members: [], omitted: 0 };
  }

  /** Adds a span from the start of the phase until now: the time for which the group waited for the member. */
  addMember(name: string, { memberId, clientId }: NamedMember): void {
    const phase = this.#phase;
    if (phase === undefined) return;
    phase.members.push({ name, memberId, clientId, endMs: this.tracer.nowMs() });
    if (phase.members.length <= MEMBER_SPANS_MAX) return;
    phase.members.shift();
    phase.omitted += 1;
  }

  end(outcome: RebalanceOutcome, error?: string): void {
    for (const member of this.reconciling.values()) this.addMember('member has not reconciled', member);
    this.#endPhase(error);
    this.#root.setAttribute('milena.rebalance.outcome', outcome);
    this.#root.end(error);
  }

  #endPhase(error?: string): void {
    if (this.#phase === undefined) return;
    const { span, startMs, members, omitted } = this.#phase;
    for (const member of members) {
      const options = { parent: span.context, startMs, attributes: attributesOf(member) };
      this.tracer.startSpan(member.name, options).end(undefined, member.endMs);
    }
    if (omitted > 0) span.setAttribute('milena.spans.omitted', omitted);
    span.end(error);
  }
}

function attributesOf({ memberId, clientId }: NamedMember): SpanAttributes {
  return { 'milena.group.member.id': clipAttribute(memberId), 'messaging.client.id': clipAttribute(clientId) };
}
