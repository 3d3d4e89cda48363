import {
  attachZookeeperSessionRpc,
  readIndexRpc,
  renewZookeeperSessionsRpc,
  writeZnodesRpc,
  type Rpc,
} from '@milena/cluster-protocol';
import { encodeMetadataRecord, type MetadataRecord, type ZnodesImage } from '@milena/metadata';
import { failure, offset, runAtOnce, timestampMs, ZERO_UUID, type Uuid } from '@milena/model';
import { sleep, type TraceContext, type UnaryOutcome } from '@milena/platform';
import { createVirtualTime, type RecordingTracer, type VirtualTime } from '@milena/platform/testing';
import type { MetadataLogListener } from '@milena/raft-driver';
import { decideAttach, decideExpiry, decideWrites, SessionLeases } from '@milena/zookeeper';
import { LogWriter } from '@milena/zookeeper/testing';

/** Cluster id used in specs. */
export const CLUSTER_ID = 'test-cluster';
const EXPIRY_INTERVAL_MS = 100;
const TIMED_OUT: UnaryOutcome = { ok: false, error: { reason: 'timeout', message: 'no controller responds' } };

type Deliver = (listener: MetadataLogListener) => Iterable<void> | void;

/** An in-memory metadata log and active controller on virtual time, using the real controller's decision logic. */
export class ShimTestCluster {
  /** Whether shims can reach the controller. While they cannot, it keeps running and expires sessions. */
  isReachable = true;
  /** Whether the connection drops all packets. As in a real channel, the first call that times out replaces it. */
  isConnectionDead = false;
  /** Number of upcoming calls to reject with THROTTLING_QUOTA_EXCEEDED. */
  busyCalls = 0;
  responseDelayMs = 0;
  /** Whether the controller has `authorizer.class.name`. */
  hasAuthorizer = false;
  /** Number of calls that are delayed, or wait for the controller to be reachable. */
  callsInFlight = 0;
  /** The tracer of the shims that start from now on, which it names by `shimCount`. */
  tracer: RecordingTracer | undefined;
  shimCount = 0;
  /** The controller's `zookeeper.tree.bytes.max`. */
  sizeInBytesMax = 100_000_000;
  /** Number of packets in each WriteZnodes call. */
  readonly writes: number[] = [];
  readonly #log = new LogWriter();
  readonly #leases = new SessionLeases();
  readonly #delivered: Deliver[] = [];
  readonly #followers: ((deliver: Deliver) => void)[] = [];

  constructor(readonly time: VirtualTime = createVirtualTime()) {
    this.#expire();
  }

  /** zxid of the last record in the log. */
  get zxid(): number {
    return this.#log.nextOffset;
  }

  /** The controller's view of the client-created znodes. */
  get znodes(): ZnodesImage {
    return this.#log.image.znodes;
  }

  /** Subscribes a follower to all past and future batches. */
  follow(follower: (deliver: Deliver) => void): void {
    this.#followers.push(follower);
    this.#delivered.forEach(follower);
  }

  append(records: readonly MetadataRecord[], trace?: TraceContext): number {
    const baseOffset = this.#log.nextOffset;
    const { change } = this.#log.batch(records);
    const batch = {
      baseOffset: offset(baseOffset),
      lastOffset: offset(this.#log.nextOffset - 1),
      epoch: change.epoch,
      timestamp: timestampMs(change.timestampMs),
      records: records.map((record) => encodeMetadataRecord(record)),
      ...(trace && { traceparent: trace.traceparent, trace }),
    };
    this.#deliver((listener) => listener.onCommitted(batch));
    return baseOffset;
  }

  leader(leaderId: number): void {
    const { change } = this.#log.leaderChange(leaderId);
    const { epoch, zxid } = change;
    const reported = { leaderId, epoch, offset: offset(zxid - 1), timestamp: timestampMs(change.timestampMs) };
    this.#deliver((listener) => listener.onCommittedLeaderChange(reported));
  }

  register(brokerId: number): void {
    this.append([registration(brokerId)]);
  }

  /** Fences or unfences a broker. */
  fence(brokerId: number, fenced = true): void {
    const brokerEpoch = this.#log.image.broker(brokerId)?.epoch ?? offset(0);
    this.append([{ type: 'BrokerRegistrationChangeRecord', brokerId, brokerEpoch, fenced }]);
  }

  /** Sets the `znodes.version` feature level, which determines whether the log can hold znodes. */
  takeZnodes(featureLevel = 1): void {
    this.append([{ type: 'FeatureLevelRecord', name: 'znodes.version', featureLevel }]);
  }

  /** Creates a topic, and returns its id. */
  topic(name: string, partitionCount: number): Uuid {
    const topicId = Buffer.alloc(16, `${this.zxid} `).toString('base64url');
    const partition = { topicId, replicas: [1], isr: [1], addingReplicas: [], removingReplicas: [], leader: 1 };
    const epochs = { leaderEpoch: 0, partitionEpoch: 0 };
    this.append([
      { type: 'TopicRecord', name, topicId },
      ...Array.from({ length: partitionCount }, (_, partitionId) => ({
        type: 'PartitionRecord' as const,
        leaderRecoveryState: 'RECOVERED' as const,
        directories: [ZERO_UUID],
        ...partition,
        ...epochs,
        partitionId,
      })),
    ]);
    return topicId;
  }

  series(): this {
    return this;
  }

  /** Handles a call from a shim, waiting up to its timeout for the controller to be reachable. */
  async unary(method: string, request: Uint8Array, timeoutMs: number, trace?: TraceContext): Promise<UnaryOutcome> {
    const deadlineMs = this.time.nowMs() + timeoutMs;
    if (this.isConnectionDead) {
      await this.#pause(timeoutMs);
      this.isConnectionDead = false;
      return TIMED_OUT;
    }
    this.callsInFlight += 1;
    if (this.responseDelayMs > 0) await this.#pause(this.responseDelayMs);
    while (!this.isReachable && this.time.nowMs() < deadlineMs) await this.#pause(10);
    this.callsInFlight -= 1;
    if (this.time.nowMs() > deadlineMs || !this.isReachable) return TIMED_OUT;
    if (this.busyCalls > 0 && method !== renewZookeeperSessionsRpc.method) {
      this.busyCalls -= 1;
      const { error } = failure('THROTTLING_QUOTA_EXCEEDED', 'too many requests in flight');
      return { ok: false, error: { reason: 'status', message: error.message, failure: error } };
    }
    return { ok: true, value: this.#handle(method, request, trace) };
  }

  #handle(method: string, bytes: Uint8Array, trace: TraceContext | undefined): Uint8Array {
    const { image } = this.#log;
    switch (method) {
      case readIndexRpc.method:
        return readIndexRpc.encodeResponse({
          type: 'readIndex',
          error: 'NONE',
          epoch: 1,
          leaderId: 101,
          readIndex: offset(this.zxid),
        });
      case attachZookeeperSessionRpc.method: {
        const { records, respond } = decideAttach(
          image.znodes,
          attachZookeeperSessionRpc.decodeRequest(bytes),
          this.zxid,
        );
        return this.#carryOut(attachZookeeperSessionRpc, {
          records,
          respond: (baseOffset) => ({ ...respond(baseOffset), hasAuthorizer: this.hasAuthorizer }),
        });
      }
      case writeZnodesRpc.method: {
        const request = writeZnodesRpc.decodeRequest(bytes);
        this.writes.push(request.clients.reduce((sum, { packets }) => sum + packets.length, 0));
        const settings = { nowMs: this.time.clock.wallMs(), sizeInBytesMax: this.sizeInBytesMax, lastZxid: this.zxid };
        const { records, respond } = runAtOnce(decideWrites(image.znodes, request, settings));
        return this.#carryOut(
          writeZnodesRpc,
          { records, respond: (baseOffset) => runAtOnce(respond(baseOffset)) },
          trace,
        );
      }
      default: {
        const sessions = renewZookeeperSessionsRpc.decodeRequest(bytes);
        return renewZookeeperSessionsRpc.encodeResponse(this.#leases.renew(image.znodes, sessions, this.time.nowMs()));
      }
    }
  }

  #carryOut<Response>(
    rpc: Pick<Rpc<never, Response>, 'encodeResponse'>,
    decision: { readonly records: readonly MetadataRecord[]; respond(baseOffset: number | undefined): Response },
    trace?: TraceContext,
  ): Uint8Array {
    const baseOffset = decision.records.length === 0 ? undefined : this.append(decision.records, trace);
    for (const record of decision.records) {
      if (record.type !== 'ZookeeperSessionRecord') continue;
      const session = this.#log.image.znodes.session(record.sessionId ?? baseOffset ?? 0);
      if (session !== undefined) this.#leases.extend(session, this.time.nowMs());
    }
    return rpc.encodeResponse(decision.respond(baseOffset));
  }

  #expire(): void {
    const { znodes } = this.#log.image;
    const ended = decideExpiry(znodes, this.#leases.expired(znodes, this.time.nowMs(), 1_000));
    if (ended.length > 0) this.append(ended);
    this.time.timers.after(EXPIRY_INTERVAL_MS, () => this.#expire());
  }

  #deliver(deliver: Deliver): void {
    this.#delivered.push(deliver);
    for (const follower of this.#followers) follower(deliver);
  }

  #pause(ms: number): Promise<void> {
    return sleep(this.time.timers, ms);
  }
}

function registration(brokerId: number): MetadataRecord {
  return {
    type: 'RegisterBrokerRecord',
    brokerId,
    incarnationId: ZERO_UUID,
    listeners: [{ name: 'PLAINTEXT', host: 'h', port: 9092, securityProtocol: 'PLAINTEXT' }],
    features: [],
    fenced: false,
    inControlledShutdown: false,
    logDirectories: [],
  };
}
