import { registerBrokerRpc } from '@milena/cluster-protocol';
import { endpointText, exponentialBackoffMs, failure, randomUuid, type Endpoint } from '@milena/model';
import {
  callIdInSeries,
  sleep,
  statusOf,
  type CallOptions,
  type ChannelFailure,
  type Connector,
  type Platform,
  type TraceContext,
  type UnaryOutcome,
  type Random,
} from '@milena/platform';
import { createChannelCache } from './channel-cache';
import type { QuorumView } from './quorum-view';

/** Timeout of one attempt. A crashed machine never responds, and the next controller knows the outcome of the call. */
const ATTEMPT_MS_MAX = 5_000;
/**
 * The retry backoff grows slowly: an election takes tens of milliseconds, and the last backoff adds to the failover
 * time.
 */
const BACKOFF = { initialMs: 6, multiplier: 1.25, maxMs: 250 };

/** Sends RPCs to the active controller. */
export interface ControllerCalls {
  /** `timeoutMs` bounds the entire call, including all retries and backoffs. */
  unary(method: string, request: Uint8Array, timeoutMs: number, trace?: TraceContext): Promise<UnaryOutcome>;
}

/**
 * Sends unary calls to whichever node is the active controller. Never rejects. A call is retried until a controller
 * responds or it times out, even if an earlier attempt may have been executed: all attempts share one call id, by which
 * the controller deduplicates metadata changes. Registrations, heartbeats and the like are idempotent. After a timeout,
 * the failure is `refused` or NOT_CONTROLLER only if it is certain that no attempt was executed. A delayed attempt does
 * not undo a later admin request: see `CallOrigin.metadataOffset`.
 */
export interface ActiveControllerChannel extends ControllerCalls {
  /** Closes the connections. In-flight calls fail as cancelled. */
  close(): void;
}

/** Creates series of sequential calls, in which each call starts only after the previous one has completed. */
export interface CallSeries {
  /**
   * Starts a series. Controllers remember only its latest call, and do not execute an earlier one that arrives late.
   */
  series(): ControllerCalls;
}

/**
 * Options of an ActiveControllerChannel. The `bootstrap` controllers are tried while the metadata log knows no leader.
 * A broker in ZooKeeper mode tries them only while the quorum is its controller.
 */
export interface ActiveControllerChannelOptions {
  readonly platform: Pick<Platform, 'clock' | 'timers' | 'random' | 'logger'>;
  readonly connector: Connector;
  readonly metadataLog: QuorumView;
  readonly bootstrap: readonly Endpoint[];
}

/** Creates an ActiveControllerChannel. It connects on the first call. */
export function createActiveControllerChannel(
  options: ActiveControllerChannelOptions,
): ActiveControllerChannel & CallSeries {
  const { platform, connector, metadataLog } = options;
  const { clock, logger } = platform;
  const channels = createChannelCache({ connector, purpose: 'controller' });
  const { endpointChooser, recordOutcome } = createRouting(options);
  let closed = false;

  async function call(
    kind: Pick<CallOptions, 'callId'>,
    ...[method, request, timeoutMs, trace]: Parameters<ControllerCalls['unary']>
  ): Promise<UnaryOutcome> {
    const deadline = clock.monotonicMs() + timeoutMs;
    const origin = { ...kind, ...(trace === undefined ? {} : { trace }) };
    const failures = new AttemptFailures();
    let triedInVain: string | undefined;
    const chooseEndpoint = endpointChooser();
    let overtakenCount = 0;
    for (let attempt = 0; ; attempt++) {
      const remainingMs = deadline - clock.monotonicMs();
      if (closed) return failed({ reason: 'cancelled', message: 'the channel is closed' });
      if (remainingMs <= 0) return failed(timedOut(method, failures.decisive));
      // Foreign controllers would execute the call in their own cluster. They reject only a registration themselves.
      const foreignQuorum = method === registerBrokerRpc.method ? undefined : metadataLog.leader().foreignQuorum;
      if (foreignQuorum !== undefined) failures.add({ reason: 'refused', message: foreignQuorum }, false);
      const endpoint = foreignQuorum === undefined ? chooseEndpoint(triedInVain) : undefined;
      if (endpoint !== undefined) {
        const callOptions = {
          ...origin,
          ...fencingToken(metadataLog),
          timeoutMs: Math.min(remainingMs, ATTEMPT_MS_MAX),
        };
        const outcome = await channels.unary(endpoint, method, request, callOptions);
        recordOutcome(endpoint, outcome);
        if (!outcome.ok && outcome.error.failure?.code === 'INVALID_UPDATE_VERSION') {
          // This is the active controller, and it accepts the request once this node has fetched its latest records.
          failures.add(statusOf(failure('NOT_CONTROLLER', outcome.error.failure.message).error), true);
          triedInVain = undefined;
          await pause(platform, overtakenCount++);
          continue;
        }
        if (outcome.ok || !isRetriable(outcome.error)) return outcome;
        triedInVain = endpointText(endpoint);
        const leader = metadataLog.leader().endpoint;
        failures.add(outcome.error, leader !== undefined && endpointText(leader) === triedInVain);
        logger.debug('retrying controller request', {
          method,
          endpoint: triedInVain,
          failure: outcome.error.message,
        });
      }
      await pause(platform, attempt);
    }
  }

  return {
    unary: (...options) => call({ callId: newId(platform.random) }, ...options),
    series() {
      const series = newId(platform.random);
      let number = 0;
      const next = () => ({ callId: callIdInSeries({ series, number: (number += 1) }) });
      return { unary: (...options) => call(next(), ...options) };
    },
    close() {
      closed = true;
      channels.close();
    },
  };
}

function newId(random: Random): string {
  return randomUuid((count) => random.bytes(count));
}

/** Decides which controller each attempt goes to. */
function createRouting({ platform, metadataLog, bootstrap }: ActiveControllerChannelOptions) {
  let firstBootstrap = bootstrap.length > 0 ? platform.random.below(bootstrap.length) : 0;

  /**
   * Chooses the endpoint for each attempt of one call: the known leader unless it just failed, otherwise the bootstrap
   * controllers round-robin, because the known leader may be stale. Each call has its own round-robin position: calls
   * that share one can starve each other.
   */
  function endpointChooser(): (triedInVain: string | undefined) => Endpoint | undefined {
    let turn = firstBootstrap;
    return (triedInVain) => {
      const leader = metadataLog.leader().endpoint;
      if (leader !== undefined && endpointText(leader) !== triedInVain) return leader;
      if (metadataLog.quorumLink?.isActive() === false) return leader;
      return bootstrap[turn++ % bootstrap.length] ?? leader;
    };
  }

  /**
   * Makes the next call without a known leader start at the endpoint that responded, and not at one that timed out,
   * which could use up the time of every call.
   */
  function recordOutcome(endpoint: Endpoint, outcome: UnaryOutcome): void {
    const index = bootstrap.findIndex((candidate) => endpointText(candidate) === endpointText(endpoint));
    if (index < 0) return;
    if (outcome.ok) firstBootstrap = index;
    else if (outcome.error.reason === 'timeout') firstBootstrap = index + 1;
  }

  return { endpointChooser, recordOutcome };
}

/** What the controller needs to recognize an attempt as delayed. */
function fencingToken(metadataLog: QuorumView): Pick<CallOptions, 'metadataOffset'> {
  const highWatermark = metadataLog.highWatermark();
  if (highWatermark === undefined) return {};
  // A broker in ZooKeeper mode has no offset of a quorum before its first push. Such an attempt must not pass a fence.
  return { metadataOffset: Math.max(0, metadataLog.quorumLink?.toController(highWatermark) ?? highWatermark) };
}

/** The failed attempts of one call. */
class AttemptFailures {
  #last: ChannelFailure = { reason: 'timeout', message: 'no controller is known' };
  #ofLeader: ChannelFailure | undefined;
  #inDoubt: ChannelFailure | undefined;

  add(error: ChannelFailure, isFromLeader: boolean): void {
    if (wasNotExecuted(error)) {
      this.#last = error;
      // Only the leader knows why it rejects changes, as during a migration. A standby's error must not hide that.
      if (isFromLeader && error.reason === 'status') this.#ofLeader = error;
    } else if (this.#inDoubt?.reason !== 'status' || error.reason !== 'timeout') {
      // The deadline usually cuts the last attempt short, and that timeout must not hide a controller's own error.
      this.#inDoubt = error;
    }
  }

  /** The failure that the call reports when its time is over. */
  get decisive(): ChannelFailure {
    return this.#inDoubt ?? this.#ofLeader ?? this.#last;
  }
}

function pause({ timers, random }: Pick<Platform, 'timers' | 'random'>, attempt: number): Promise<void> {
  const limit = exponentialBackoffMs(BACKOFF, attempt);
  return sleep(timers, limit / 2 + random.below(Math.ceil(limit / 2)));
}

function failed(error: ChannelFailure): UnaryOutcome {
  return { ok: false, error };
}

function timedOut(method: string, last: ChannelFailure): ChannelFailure {
  return { ...last, message: `${method} timed out: ${last.message}` };
}

/** Whether a call should be retried: the attempt did not reach the active controller, or its outcome is unknown. */
function isRetriable(error: ChannelFailure): boolean {
  if (wasNotExecuted(error) || error.reason === 'reset' || error.reason === 'timeout') return true;
  return error.reason === 'status' && error.failure?.code === 'REQUEST_TIMED_OUT';
}

/** Whether it is certain that the peer did not execute this attempt. */
function wasNotExecuted(error: ChannelFailure): boolean {
  if (error.reason === 'refused') return true;
  return error.reason === 'status' && error.failure?.code === 'NOT_CONTROLLER';
}
