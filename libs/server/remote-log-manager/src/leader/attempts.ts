import type { RemoteError } from '@milena/remote-log';
import { FailureStreak } from '../failure-streak';
import type { LastError, LocalRetentionReason } from '../remote-log-status';
import { STATE_BY_ERROR } from '../store/observed-store';
import type { BrokerContext, LeaderContext } from './leader-context';

/** Why an attempt of a leader failed. */
export interface AttemptFailure {
  readonly reason: LocalRetentionReason;
  readonly message: string;
}

/** Converts the failure of an operation on the store. */
export function remoteFailure({ kind, message }: RemoteError): AttemptFailure {
  const state = kind === 'corrupt' || kind === 'not-found' ? undefined : (STATE_BY_ERROR[kind] ?? 'unreachable');
  return { reason: state === undefined ? 'remote-corruption' : `store-${state}`, message };
}

/** The attempts of a leader at one kind of work: the last failure, and when the next attempt may begin. */
export class Attempts {
  /** Undefined unless the last attempt failed. */
  reason: LocalRetentionReason | undefined;
  #notBeforeMs = -Infinity;
  readonly #streak: FailureStreak;

  constructor(
    private readonly context: LeaderContext,
    private readonly kind: keyof BrokerContext['warnings'],
  ) {
    this.#streak = new FailureStreak(context.platform);
  }

  get lastError(): LastError | undefined {
    return this.#streak.lastError;
  }

  /** The time until the next attempt may begin; 0 if it may begin now. */
  get backoffMs(): number {
    return Math.max(0, this.#notBeforeMs - this.context.platform.clock.monotonicMs());
  }

  /** Records how an attempt ended. Only the first failure of a kind is logged, and none after the leadership. */
  ended(failure: AttemptFailure | undefined): void {
    const { platform, partition, access, warnings, taskIntervalMs } = this.context;
    if (access.signal.aborted) return;
    if (failure !== undefined && failure.reason !== this.reason)
      warnings[this.kind].log(() => ({ ...partition.topicPartition, reason: failure.reason, error: failure.message }));
    this.reason = failure?.reason;
    if (failure === undefined) this.#streak.succeeded();
    else this.#streak.failed(failure.message);
    const delayMs = failure === undefined ? 0 : this.#streak.backoffMs(taskIntervalMs);
    this.#notBeforeMs = platform.clock.monotonicMs() + delayMs;
  }
}
