import { NEW_GROUP } from '@milena/group-metadata';
import type { GroupType, RebalanceStep } from '@milena/groups';
import { unreachable, type Result } from '@milena/model';
import { clipAttribute, type Platform, type Timer } from '@milena/platform';
import { causeOf, progressOf, type GroupChange, type ReconcilingGroup } from './group-change';
import { RebalanceTrace, type RebalanceOutcome } from './rebalance-trace';

/** A trace ends after this time, so that a stuck rebalance is exported. Twice the default `max.poll.interval.ms`. */
const TRACE_MAX_MS = 10 * 60_000;

/**
 * Traces the rebalances of one coordinator's groups: one trace for each generation or target assignment. Traces are
 * rate-limited, because a network failure makes all groups rebalance at once.
 */
export class RebalanceTraces {
  readonly #open = new Map<string, { readonly trace: RebalanceTrace; readonly timer: Timer }>();

  constructor(private readonly platform: Pick<Platform, 'tracer' | 'timers'>) {}

  /** Records a step that the state machine reported. */
  onStep(step: RebalanceStep): void {
    if (step.type === 'started') return this.#start(step, step.cause);
    const { groupId } = step;
    const trace = this.#open.get(groupId)?.trace;
    if (trace === undefined) return;
    switch (step.type) {
      case 'member joined':
        return trace.addMember('member joins', step);
      case 'member removed':
        return trace.addMember('member is removed', step);
      case 'generation formed':
        trace.setEpoch({ epoch: step.generationId, memberCount: step.memberCount, assignor: step.protocolName });
        if (step.memberCount === 0) return this.#end(groupId, 'empty');
        return trace.startPhase("wait for the leader's SyncGroup");
      case 'leader sent assignment':
        return trace.startPhase('persist assignment', step);
      case 'ended':
        return this.#end(groupId, step.outcome);
      case 'failed':
        return this.#end(groupId, 'failed', step.error);
      default:
        return unreachable(step);
    }
  }

  /** Records a write of a consumer, share or streams group. `committed` resolves with the outcome of the write. */
  onWrite(change: GroupChange, committed: Promise<Result<unknown>>): void {
    const { groupId, before = NEW_GROUP, after } = change;
    if (after === undefined) return this.#end(groupId, 'converted');
    if (after.epoch > before.epoch) this.#start(change, causeOf(change));
    const trace = this.#open.get(groupId)?.trace;
    if (trace === undefined || after.assignmentEpoch < after.epoch) return;
    if (trace.hasEpoch) {
      reconcile(trace, after, change.memberIds);
    } else {
      // The write that fences a member has failed, and its retry will bump the epoch.
      if (after.assignmentEpoch === before.assignmentEpoch) return;
      trace.setEpoch({ epoch: after.epoch, memberCount: after.members.size });
      if (after.members.size > 0) trace.startPhase('reconcile members');
      // Once per target assignment, whose computation has just visited every member too.
      reconcile(trace, after, after.members.keys());
    }
    if (trace.reconciling.size > 0) return;
    this.#take(groupId);
    trace.startPhase('persist assignment');
    void committed.then((write) => {
      if (write.ok) trace.end(after.members.size === 0 ? 'empty' : 'stable');
      else trace.end('failed', write.error.code);
    });
  }

  /** Ends all traces, because this broker no longer coordinates the groups. */
  close(): void {
    for (const groupId of this.#open.keys()) this.#end(groupId, 'failed', 'NOT_COORDINATOR');
  }

  #start({ groupId, groupType }: { readonly groupId: string; readonly groupType: GroupType }, cause: string): void {
    // The next generation or target assignment covers all changes until it is computed.
    if (this.#open.get(groupId)?.trace.hasEpoch === false) return;
    this.#end(groupId, 'superseded');
    const { tracer, timers } = this.platform;
    if (!tracer.admits('group rebalance')) return;
    const trace = new RebalanceTrace(tracer, {
      'messaging.system': 'kafka',
      'messaging.consumer.group.name': clipAttribute(groupId),
      'milena.group.protocol': groupType,
      'milena.rebalance.cause': clipAttribute(cause),
    });
    trace.startPhase(groupType === 'classic' ? 'join phase' : 'wait for target assignment');
    const timer = timers.after(TRACE_MAX_MS, () => this.#end(groupId, 'failed', 'rebalance did not complete'));
    this.#open.set(groupId, { trace, timer });
  }

  #end(groupId: string, outcome: RebalanceOutcome, error?: string): void {
    this.#take(groupId)?.end(outcome, error);
  }

  #take(groupId: string): RebalanceTrace | undefined {
    const open = this.#open.get(groupId);
    this.#open.delete(groupId);
    open?.timer.cancel();
    return open?.trace;
  }
}

/** Updates which of the given members the rebalance waits for, and adds a span for each that has just reconciled. */
function reconcile(trace: RebalanceTrace, group: ReconcilingGroup, memberIds: Iterable<string>): void {
  for (const memberId of memberIds) {
    const member = progressOf(group, memberId);
    if (member?.isReconciled === false) trace.reconciling.set(memberId, member);
    else trace.reconciling.delete(memberId);
    if (member?.isReconciled === true) trace.addMember('member reconciles', member);
  }
}
