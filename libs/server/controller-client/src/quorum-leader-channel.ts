import { unlessMalformed } from '@milena/bytes';
import { describeQuorumRpc, type Rpc } from '@milena/cluster-protocol';
import {
  endpointText,
  errorInfo,
  failure,
  success,
  type Endpoint,
  type ErrorName,
  type Failure,
  type Result,
} from '@milena/model';
import {
  sleep,
  type CallOrigin,
  type ChannelFailure,
  type Connector,
  type Platform,
  type TraceContext,
  type UnaryOutcome,
} from '@milena/platform';
import type { DescribeQuorumResponse, RaftResponseBase } from '@milena/raft';
import { createChannelCache } from './channel-cache';
import type { QuorumView } from './quorum-view';

/** Timeout of one attempt, by kind of call. After it, the next controller is tried. */
const ATTEMPT_TIMEOUT_MS = { lookup: 2_000, read: 1_000 };
/** Maximum number of leader hints followed in one pass. The leader may change during a pass. */
const HINTS_MAX = 4;
/** Backoff between two passes of a change or read that found no leader. */
const PAUSE_MS = { min: 20, max: 100 };

/** Errors returned by nodes that are not the leader. The request is retried on another node. */
const FORWARDED: ReadonlySet<ErrorName> = new Set([
  'NOT_LEADER_OR_FOLLOWER',
  'LEADER_NOT_AVAILABLE',
  'BROKER_NOT_AVAILABLE',
]);

/**
 * The kind and timeout of a call to the quorum leader.
 * - `lookup`: read-only. Makes one pass over the controllers and skips those that fail.
 * - `read`: repeats the pass until a leader responds or the call times out. Also skips a leader that cannot confirm its
 * leadership in time (REQUEST_TIMED_OUT).
 * - `change`: retried while it is certain that no node executed it. Otherwise it is retried only if `alreadyMade` names
 * the error that a retry gets when the change is already applied; that error then counts as success. Each attempt
 * carries the leader's high watermark, so that a delayed one does not undo a later change of the voter set.
 */
export interface LeaderCall {
  readonly kind: 'lookup' | 'read' | 'change';
  /** Bounds the entire call, including all retries and backoffs. */
  readonly timeoutMs: number;
  readonly trace?: TraceContext;
  readonly alreadyMade?: ErrorName;
}

/**
 * Sends Raft RPCs to the current leader of the metadata log. Used by non-voters: brokers on behalf of their clients,
 * gateways and the CLI.
 */
export interface QuorumLeaderChannel {
  /**
   * Resolves to the leader's response, which may carry an error code. Fails with LEADER_NOT_AVAILABLE if no leader was
   * found in time, or with REQUEST_TIMED_OUT if the outcome of a change is unknown.
   */
  send<Request, Response extends RaftResponseBase>(
    rpc: Rpc<Request, Response>,
    request: Request,
    call: LeaderCall,
  ): Promise<Result<Response>>;
  /** Closes the connections. In-flight calls fail. */
  close(): void;
}

export interface QuorumLeaderChannelOptions {
  readonly platform: Pick<Platform, 'clock' | 'timers' | 'random'>;
  readonly connector: Connector;
  /** Provides the current leader, if the caller replicates the metadata log. */
  readonly metadataLog?: Pick<QuorumView, 'leader'>;
  /** Controllers to try while the metadata log knows no leader. */
  readonly bootstrap: readonly Endpoint[];
}

type PassOptions = LeaderCall & Pick<CallOrigin, 'metadataOffset'> & { readonly deadlineMs: number };

/** Creates a QuorumLeaderChannel. It connects on the first call. */
export function createQuorumLeaderChannel(options: QuorumLeaderChannelOptions): QuorumLeaderChannel {
  const { platform, connector, metadataLog, bootstrap } = options;
  const { clock, timers, random } = platform;
  const channels = createChannelCache({ connector, purpose: 'quorum' });
  let closed = false;

  /** Makes one pass over the known leader and the bootstrap controllers, following leader hints. */
  async function pass<Request, Response extends RaftResponseBase>(
    rpc: Rpc<Request, Response>,
    request: Uint8Array,
    call: PassOptions,
  ): Promise<Outcome<Response>> {
    const { endpoint: leader, foreignQuorum } = metadataLog?.leader() ?? {};
    if (foreignQuorum !== undefined) return { problem: failure('LEADER_NOT_AVAILABLE', foreignQuorum).error };
    const candidates = [...(leader === undefined ? [] : [leader]), ...bootstrap];
    const silent = new Set<string>();
    let hints = 0;
    let problem: Failure = failure('LEADER_NOT_AVAILABLE', 'no controller is known').error;
    for (let endpoint = candidates.shift(); endpoint !== undefined; endpoint = candidates.shift()) {
      const remainingMs = call.deadlineMs - clock.monotonicMs();
      if (remainingMs <= 0 || closed) break;
      if (silent.has(endpointText(endpoint))) continue;
      const timeoutMs = call.kind === 'change' ? remainingMs : Math.min(remainingMs, ATTEMPT_TIMEOUT_MS[call.kind]);
      const callOptions = { timeoutMs, ...originOf(call) };
      const { host, port } = endpoint;
      const responded = await channels.unary({ host, port }, rpc.method, request, callOptions);
      const outcome = classifyResponse(rpc, responded, {
        kind: call.kind,
        peer: `controller ${endpointText(endpoint)}`,
      });
      if ('response' in outcome) return outcome;
      problem = outcome.problem;
      if (!responded.ok && responded.error.reason === 'timeout') silent.add(endpointText(endpoint));
      if (outcome.hint !== undefined && hints++ < HINTS_MAX) candidates.unshift(outcome.hint);
    }
    return { problem };
  }

  return {
    async send<Request, Response extends RaftResponseBase>(
      rpc: Rpc<Request, Response>,
      request: Request,
      call: LeaderCall,
    ) {
      const deadlineMs = clock.monotonicMs() + call.timeoutMs;
      const encoded = rpc.encodeRequest(request);
      let inDoubt: Result<Response> | undefined;
      for (;;) {
        const token = call.kind === 'change' && (await fencingToken(pass, { ...call, deadlineMs }));
        const outcome = await pass(rpc, encoded, { ...call, ...token, deadlineMs });
        const response: Result<Response> =
          'response' in outcome ? outcome.response : { ok: false, error: outcome.problem };
        if ('response' in outcome && !isFinalResponse(response, call, inDoubt !== undefined)) {
          const isMade = inDoubt !== undefined && response.ok && response.value.error === call.alreadyMade;
          return isMade ? success({ ...response.value, error: 'NONE' }) : response;
        }
        if ('response' in outcome) inDoubt = response;
        const pauseMs = PAUSE_MS.min + random.below(PAUSE_MS.max - PAUSE_MS.min);
        const isLast = call.kind === 'lookup' || closed || clock.monotonicMs() + pauseMs >= deadlineMs;
        if (isLast) return inDoubt ?? response;
        await sleep(timers, pauseMs);
      }
    },
    close() {
      closed = true;
      channels.close();
    },
  };
}

function originOf({ trace, metadataOffset }: PassOptions): CallOrigin {
  return { ...(trace === undefined ? {} : { trace }), ...(metadataOffset === undefined ? {} : { metadataOffset }) };
}

/** Reads the leader's high watermark. If that fails, the token is 0, with which no leader executes a change. */
async function fencingToken(
  pass: (
    rpc: typeof describeQuorumRpc,
    request: Uint8Array,
    call: PassOptions,
  ) => Promise<Outcome<DescribeQuorumResponse>>,
  call: PassOptions,
): Promise<Pick<CallOrigin, 'metadataOffset'>> {
  const request = describeQuorumRpc.encodeRequest({ type: 'describeQuorum' });
  const outcome = await pass(describeQuorumRpc, request, { ...call, kind: 'lookup' });
  const described = 'response' in outcome && outcome.response.ok ? outcome.response.value : undefined;
  return { metadataOffset: described?.highWatermark ?? 0 };
}

/**
 * Whether the change may be applied or in progress although the result does not confirm it, and can safely be retried.
 */
function isFinalResponse(
  response: Result<RaftResponseBase>,
  { alreadyMade }: LeaderCall,
  wasInDoubt: boolean,
): boolean {
  if (alreadyMade === undefined) return false;
  if (!response.ok) return response.error.code === 'REQUEST_TIMED_OUT';
  return wasInDoubt && response.value.error === 'REQUEST_TIMED_OUT';
}

/** The result of one attempt or pass: the final response, or a failure that another node or pass may not have. */
type Outcome<Response> =
  { readonly response: Result<Response> } | { readonly problem: Failure; readonly hint?: Endpoint };

function classifyResponse<Request, Response extends RaftResponseBase>(
  rpc: Rpc<Request, Response>,
  outcome: UnaryOutcome,
  { kind, peer }: { readonly kind: LeaderCall['kind']; readonly peer: string },
): Outcome<Response> {
  if (!outcome.ok) return classifyFailure(outcome.error, kind, peer);
  const response = unlessMalformed(() => rpc.decodeResponse(outcome.value));
  if (response === undefined) return { response: failure('UNKNOWN_SERVER_ERROR', `${peer} sent a malformed response`) };
  const { error, leaderEndpoint } = response;
  const isPassedOn = FORWARDED.has(error) || (kind === 'read' && error === 'REQUEST_TIMED_OUT');
  if (!isPassedOn) return { response: success(response) };
  // Kafka's text for this error is about a broker and a partition.
  const detail =
    error === 'NOT_LEADER_OR_FOLLOWER' ? ' is not the leader of the quorum' : `: ${error}: ${errorInfo(error).text}`;
  const problem = failure('LEADER_NOT_AVAILABLE', `${peer}${detail}`).error;
  return { problem, ...(leaderEndpoint === undefined ? {} : { hint: leaderEndpoint }) };
}

function classifyFailure(error: ChannelFailure, kind: LeaderCall['kind'], peer: string): Outcome<never> {
  const { reason, status, failure: remoteFailure, message } = error;
  // The leader has not executed an overtaken change. The next pass has a new fencing token.
  if (remoteFailure?.code === 'INVALID_UPDATE_VERSION')
    return { problem: failure('LEADER_NOT_AVAILABLE', `${peer}: ${remoteFailure.message}`).error };
  if (remoteFailure !== undefined)
    return kind !== 'change' || FORWARDED.has(remoteFailure.code)
      ? { problem: remoteFailure }
      : { response: { ok: false, error: remoteFailure } };
  if (status === 'UNIMPLEMENTED')
    return { response: failure('UNSUPPORTED_VERSION', `${peer} does not support this request: ${message}`) };
  if (kind !== 'change' || reason === 'refused') {
    return { problem: failure('LEADER_NOT_AVAILABLE', `${peer} cannot be reached: ${message}`).error };
  }
  return { response: failure('REQUEST_TIMED_OUT', `${peer} may or may not have made the change: ${message}`) };
}
