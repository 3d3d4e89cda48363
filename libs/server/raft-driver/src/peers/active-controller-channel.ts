import { endpointText, exponentialBackoffMs, randomUuid, type Endpoint } from '@milena/model';
import {
  callIdInSeries,
  type CallOptions,
  type ChannelFailure,
  type Connector,
  type Platform,
  type TraceContext,
  type UnaryOutcome,
} from '@milena/platform';
import { createChannelCache } from './channel-cache';
import type { MetadataLog } from '../metadata-log';

/** How long one attempt waits: a machine that went down says nothing, and the next controller knows what came of the call. */
const ATTEMPT_MS_MAX = 5_000;
/** Pauses grow slowly: an election takes some tens of milliseconds, and the pause in which it ends is added to that. */
const BACKOFF = { initialMs: 6, multiplier: 1.25, maxMs: 250 };

/** Calls of the active controller. */
export interface ControllerCalls {
  /** `timeoutMs` bounds the whole call, every attempt and pause included. */
  unary(method: string, request: Uint8Array, timeoutMs: number, trace?: TraceContext): Promise<UnaryOutcome>;
}

/**
 * Unary calls to whichever node is the active controller. Never rejects. A call is sent until a controller answers it or its
 * time is up, also when a former attempt may have been carried out: all attempts have one id, and by it a controller tells a
 * repetition of what changes the metadata; registrations, heartbeats and the like may be repeated by their nature.
 *
 * When the time is up, the failure is `refused` or NOT_CONTROLLER only if certainly no attempt was carried out.
 */
export interface ActiveControllerChannel extends ControllerCalls {
  /** Closes the connections; calls under way end as cancelled. */
  close(): void;
}

/** Series of calls that are made one after the other, each when the one before has an outcome. */
export interface CallSeries {
  /** Begins one: controllers remember its last call only, and carry out no other that arrives late. */
  series(): ControllerCalls;
}

/** What the channel is built from. `bootstrap` are controllers to ask while the metadata log knows no leader. */
export interface ActiveControllerChannelOptions {
  readonly platform: Pick<Platform, 'clock' | 'timers' | 'random' | 'logger'>;
  readonly connector: Connector;
  readonly metadataLog: Pick<MetadataLog, 'leader'>;
  readonly bootstrap: readonly Endpoint[];
}

/** Makes the channel; it connects at the first call. */
export function createActiveControllerChannel(
  options: ActiveControllerChannelOptions,
): ActiveControllerChannel & CallSeries {
  const { platform, connector, metadataLog, bootstrap } = options;
  const { clock, random, logger } = platform;
  const channels = createChannelCache({ connector, purpose: 'controller' });
  let firstBootstrap = bootstrap.length > 0 ? random.below(bootstrap.length) : 0;
  let closed = false;

  /**
   * The endpoints of one call in the order of its attempts: the leader unless it was just tried in vain, then the others
   * in turn, because what we know may be old. Each call has a turn of its own: calls that share one can starve each other.
   */
  function endpointChooser(): (triedInVain: string | undefined) => Endpoint | undefined {
    let turn = firstBootstrap;
    return (triedInVain) => {
      const leader = metadataLog.leader().endpoint;
      if (leader !== undefined && endpointText(leader) !== triedInVain) return leader;
      return bootstrap[turn++ % bootstrap.length] ?? leader;
    };
  }

  /** The next call without a known leader begins where this one was answered. */
  function answeredBy(endpoint: Endpoint): void {
    const index = bootstrap.findIndex((candidate) => endpointText(candidate) === endpointText(endpoint));
    if (index >= 0) firstBootstrap = index;
  }

  const newId = (): string => randomUuid((count) => random.bytes(count));

  async function call(
    kind: Pick<CallOptions, 'callId' | 'isOneOfMany'>,
    ...[method, request, timeoutMs, trace]: Parameters<ControllerCalls['unary']>
  ): Promise<UnaryOutcome> {
    const deadline = clock.monotonicMs() + timeoutMs;
    const origin = { ...kind, ...(trace === undefined ? {} : { trace }) };
    let last: ChannelFailure = { reason: 'timeout', message: 'no controller is known' };
    let inDoubt: ChannelFailure | undefined;
    let triedInVain: string | undefined;
    const chooseEndpoint = endpointChooser();
    for (let attempt = 0; ; attempt++) {
      const remainingMs = deadline - clock.monotonicMs();
      if (closed) return failed({ reason: 'cancelled', message: 'the channel is closed' });
      if (remainingMs <= 0) return failed(timedOut(method, inDoubt ?? last));
      const endpoint = chooseEndpoint(triedInVain);
      if (endpoint !== undefined) {
        const callOptions = { ...origin, timeoutMs: Math.min(remainingMs, ATTEMPT_MS_MAX) };
        const outcome = await channels.unary(endpoint, method, request, callOptions);
        if (outcome.ok) answeredBy(endpoint);
        if (outcome.ok || !isWorthAnother(outcome.error)) return outcome;
        if (wasNotCarriedOut(outcome.error)) last = outcome.error;
        else inDoubt = outcome.error;
        triedInVain = endpointText(endpoint);
        logger.debug('controller call goes to another node', {
          method,
          endpoint: triedInVain,
          failure: outcome.error.message,
        });
      }
      await pause(platform, attempt);
    }
  }

  return {
    unary: (...options) => call({ callId: newId() }, ...options),
    series() {
      const series = newId();
      let number = 0;
      const next = () => ({ callId: callIdInSeries({ series, number: (number += 1) }), isOneOfMany: true });
      return { unary: (...options) => call(next(), ...options) };
    },
    close() {
      closed = true;
      channels.close();
    },
  };
}

function pause({ timers, random }: Pick<Platform, 'timers' | 'random'>, attempt: number): Promise<void> {
  const limit = exponentialBackoffMs(BACKOFF, attempt);
  return new Promise((resolve) => timers.after(limit / 2 + random.below(Math.ceil(limit / 2)), resolve));
}

function failed(error: ChannelFailure): UnaryOutcome {
  return { ok: false, error };
}

function timedOut(method: string, why: ChannelFailure): ChannelFailure {
  return { ...why, message: `${method} timed out: ${why.message}` };
}

/** Whether another attempt may fare better: this one met nobody who could decide, or its outcome is not known. */
function isWorthAnother(error: ChannelFailure): boolean {
  if (wasNotCarriedOut(error) || error.reason === 'reset' || error.reason === 'timeout') return true;
  return error.reason === 'status' && error.failure?.code === 'REQUEST_TIMED_OUT';
}

/** Whether it is certain that the peer did not carry the call out, whatever becomes of further attempts. */
function wasNotCarriedOut(error: ChannelFailure): boolean {
  if (error.reason === 'refused') return true;
  return error.reason === 'status' && error.failure?.code === 'NOT_CONTROLLER';
}
