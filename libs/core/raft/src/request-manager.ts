import { exponentialBackoffMs, NO_NODE, type Endpoint } from '@milena/model';
import type { RaftRequest } from './messages';
import type { OutgoingRequest } from './raft-effects';

/** The destination of a request. `nodeId` is NO_NODE for a bootstrap server. */
export interface Destination {
  readonly nodeId: number;
  readonly endpoint: Endpoint;
}

interface Lane {
  inFlight: number | undefined;
  notBeforeMs: number;
  failures: number;
}

/**
 * Tracks in-flight requests and retry backoffs (Kafka's RequestManager).
 *
 * At most one request is in flight per lane. A lane is one request type to one voter; all Fetch and FetchSnapshot
 * requests share a single lane. A lane backs off after a failure. A role change clears everything except the per-voter
 * suspensions (`rest`), so a late response to the previous role contributes only its epoch and leader.
 */
export class RequestManager {
  private nextCorrelationId = 1;
  /** Lanes by request type, then by voter id. */
  private readonly lanes = new Map<RaftRequest['type'], Map<number, Lane>>();
  private readonly inFlight = new Map<number, OutgoingRequest>();
  /** By voter id, the time until which only fetches may be sent to that voter. */
  private readonly restsUntilMs = new Map<number, number>();

  constructor(
    private readonly requestTimeoutMs: number,
    private readonly backoffMs: number,
    private readonly emit: (request: OutgoingRequest) => void,
  ) {}

  /** Returns when the next request of this type may be sent to the node; Infinity while one is in flight. */
  readyAtMs(nodeId: number, type: RaftRequest['type']): number {
    const restMs = laneKind(type) === 'fetch' ? -Infinity : (this.restsUntilMs.get(nodeId) ?? -Infinity);
    const lane = this.lanes.get(laneKind(type))?.get(laneNode(nodeId, type));
    if (lane === undefined) return restMs;
    return lane.inFlight === undefined ? Math.max(restMs, lane.notBeforeMs) : Infinity;
  }

  /** Suspends all requests to the voter except fetches until `untilMs`. The suspension survives role changes. */
  backOff(nodeId: number, untilMs: number): void {
    this.restsUntilMs.set(nodeId, untilMs);
  }

  isBackingOff(nodeId: number, nowMs: number): boolean {
    return nowMs < (this.restsUntilMs.get(nodeId) ?? -Infinity);
  }

  /** Sends a request; its lane must be free. */
  send({ nodeId, endpoint }: Destination, request: RaftRequest): void {
    const correlationId = this.nextCorrelationId++;
    const outgoing = { nodeId, endpoint, correlationId, request, timeoutMs: this.requestTimeoutMs };
    this.lane(nodeId, request.type).inFlight = correlationId;
    this.inFlight.set(correlationId, outgoing);
    this.emit(outgoing);
  }

  /**
   * Removes and returns the in-flight request with this correlation id, freeing its lane; undefined if it was cleared.
   */
  take(correlationId: number): OutgoingRequest | undefined {
    const outgoing = this.inFlight.get(correlationId);
    if (outgoing === undefined) return undefined;
    this.inFlight.delete(correlationId);
    this.lane(outgoing.nodeId, outgoing.request.type).inFlight = undefined;
    return outgoing;
  }

  succeeded({ nodeId, request }: OutgoingRequest): void {
    this.lane(nodeId, request.type).failures = 0;
  }

  /** Records a failure and backs the lane off exponentially, up to `maxMs`. */
  failed({ nodeId, request }: OutgoingRequest, nowMs: number, maxMs: number): void {
    const lane = this.lane(nodeId, request.type);
    lane.notBeforeMs = nowMs + exponentialBackoffMs({ initialMs: this.backoffMs, maxMs }, Math.min(lane.failures, 16));
    lane.failures += 1;
  }

  /** Delays the next fetch until `untilMs` or the next role change. */
  pauseFetches(untilMs: number): void {
    this.lane(NO_NODE, 'fetch').notBeforeMs = untilMs;
  }

  /** Clears all in-flight requests and retry backoffs. */
  clear(): void {
    this.lanes.clear();
    this.inFlight.clear();
  }

  private lane(nodeId: number, type: RaftRequest['type']): Lane {
    const kind = laneKind(type);
    let lanes = this.lanes.get(kind);
    if (lanes === undefined) this.lanes.set(kind, (lanes = new Map()));
    const node = laneNode(nodeId, type);
    let lane = lanes.get(node);
    if (lane === undefined) lanes.set(node, (lane = { inFlight: undefined, notBeforeMs: -Infinity, failures: 0 }));
    return lane;
  }
}

function laneKind(type: RaftRequest['type']): RaftRequest['type'] {
  return type === 'fetchSnapshot' ? 'fetch' : type;
}

/** Returns the node id that keys a lane. All fetches share one lane, regardless of destination. */
function laneNode(nodeId: number, type: RaftRequest['type']): number {
  return laneKind(type) === 'fetch' ? NO_NODE : nodeId;
}
