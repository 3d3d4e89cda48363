import { timestampMs, type Endpoint } from '@milena/model';
import type { SeededRandom } from '@milena/platform/testing';
import { createRaft, type Raft } from '../raft';
import type { RaftRequest, RaftResponse } from '../messages';
import { checkNewSnapshot } from '../snapshots/new-snapshot-check';
import { INITIAL_QUORUM_STATE, type QuorumState } from '../quorum-state';
import type { RaftEffects } from '../raft-effects';
import type { BootstrapVoters, RaftOptions } from '../raft-options';
import { replicaKeyText, type ReplicaKey } from '../voters/replica-key';
import { VoterSet } from '../voters/voter-set';
import type { EventQueue } from './event-queue';
import { MemoryRaftLog } from './memory-raft-log';
import type { NetworkPeer, TestNetwork } from './test-network';
import { encodeTextBatch, textBatches } from './transcripts/text-batches';

/** Callbacks that observe a test node. */
export interface NodeObserver {
  effects(node: TestNode, effects: RaftEffects): void;
  /** Called when the node receives a request, or a response from node `from`. */
  received(node: TestNode, message: RaftRequest | RaftResponse, from?: number): void;
  /** Called when the node sends a response. */
  responses(node: TestNode, response: RaftResponse): void;
}

/** Settings of one node. */
export type TestNodeOptions = Pick<RaftOptions, 'self' | 'endpoint' | 'bootstrap' | 'settings' | 'autoJoin'> & {
  /** Bootstrap servers, used while the node knows no voters. */
  readonly servers: readonly Endpoint[];
  /** Bootstrap servers after a disk replacement, when the initial voters may be gone. */
  readonly controllers: readonly Endpoint[];
  readonly persistMs: number;
  readonly flushMs: number;
};

/** Address of a node in tests. */
export function testEndpoint(id: number): Endpoint {
  return { host: `node${id}`, port: 9093 };
}

/** Directory id of a node's disk; the first one is number 1. */
export function testDirectory(id: number, disk = 1): string {
  return disk === 1 ? `disk${id}` : `disk${id}-${disk}`;
}

/** A test replica with an in-memory disk and a minimal driver that follows the ordering contract of RaftEffects. */
export class TestNode implements NetworkPeer {
  raft: Raft | undefined;
  log: MemoryRaftLog;
  /** The quorum-state file. */
  file: QuorumState = INITIAL_QUORUM_STATE;
  /** The node's replica key. It changes when the disk is replaced. */
  self: ReplicaKey;
  /** The node's endpoint for Raft RPCs; undefined for a pure observer. */
  endpoint: Endpoint | undefined;
  /** Bootstrap servers that a test has set, overriding the defaults. */
  addresses: readonly Endpoint[] | undefined;
  private bootstrap: BootstrapVoters;
  private disks = 1;
  private readonly lostDisks = new Map<string, readonly string[]>();
  /** Numbers of snapshots that the node has installed, and rejected as corrupt, across restarts. */
  installs = 0;
  installsRejected = 0;
  /** Whether a snapshot has replaced the log but the state machine has not been notified yet. */
  isInstalling = false;
  private incarnations = 0;
  private nextRequestId = 1;
  private readonly replies = new Map<number, (response: RaftResponse) => void>();
  private held: RaftEffects[] = [];
  private isPersisting = false;
  private tickAtMs = Infinity;

  constructor(
    private readonly options: TestNodeOptions,
    private readonly events: EventQueue,
    private readonly network: TestNetwork,
    private readonly random: SeededRandom,
    private readonly observer: NodeObserver,
  ) {
    this.self = options.self;
    this.endpoint = options.endpoint;
    this.bootstrap = options.bootstrap;
    this.log = new MemoryRaftLog(this.id);
    network.peers.set(this.id, this);
  }

  get id(): number {
    return this.options.self.id;
  }

  get port(): number | undefined {
    return this.endpoint?.port;
  }

  /** The node's bootstrap voter set. */
  get bootstrapVoters(): VoterSet {
    return this.bootstrap.voters;
  }

  isUp(): boolean {
    return this.raft !== undefined;
  }

  incarnation(): number {
    return this.incarnations;
  }

  start(): void {
    this.incarnations += 1;
    this.held = [];
    this.isPersisting = false;
    this.tickAtMs = Infinity;
    this.replies.clear();
    this.isInstalling = false;
    this.log.recover();
    this.raft = createRaft({
      ...this.options,
      ...(this.endpoint === undefined ? {} : { endpoint: this.endpoint }),
      self: this.self,
      bootstrap: this.bootstrap,
      bootstrapServers: this.addresses ?? this.configuredServers(),
      clusterId: 'test-cluster',
      log: this.log,
      batches: textBatches,
      restored: this.file,
      clock: { monotonicMs: () => this.events.nowMs, wallMs: () => timestampMs(Math.floor(this.events.nowMs)) },
      random: this.random,
    });
    this.input((raft) => {
      raft.start();
    });
  }

  private configuredServers(): readonly Endpoint[] {
    if (this.bootstrap.voters.size > 0) return [];
    return this.disks > 1 ? this.options.controllers : this.options.servers;
  }

  /** Gives a stopped node an empty disk, formatted to join the existing quorum. */
  replaceDisk(): void {
    this.lostDisks.set(replicaKeyText(this.self), this.log.history('durably'));
    this.disks += 1;
    this.self = { id: this.id, directoryId: testDirectory(this.id, this.disks) };
    this.bootstrap = { voters: VoterSet.of([]), source: 'checkpoint' };
    this.log = new MemoryRaftLog(this.id);
    this.file = INITIAL_QUORUM_STATE;
  }

  /** Returns the durable records of one of this node's disks: the current one, or a replaced one as it was last. */
  durableHistory(key: ReplicaKey): readonly string[] {
    return this.lostDisks.get(replicaKeyText(key)) ?? this.log.history('durably');
  }

  /** Changes the port of a stopped node, effective from its next start. */
  move(port: number): void {
    this.endpoint = { ...testEndpoint(this.id), port };
  }

  /** Kills the node's process. With `losesUnflushed`, simulates a power failure. */
  kill({ losesUnflushed }: { readonly losesUnflushed: boolean }): void {
    if (this.raft === undefined) return;
    this.raft = undefined;
    if (losesUnflushed) this.log.crash();
    this.network.reset(this.id);
  }

  append(values: readonly string[]): string {
    let outcome = 'is down';
    this.input((raft) => {
      const { epoch } = raft.leadership;
      const result = raft.append(epoch, (baseOffset) => encodeTextBatch({ baseOffset, epoch, values }));
      outcome = result.ok ? `appended at ${result.value.baseOffset}` : result.error.code;
    });
    return outcome;
  }

  /** Creates a snapshot at the high watermark. Returns the outcome as a transcript line. */
  makeSnapshot(): string {
    const { raft, log } = this;
    const highWatermark = raft?.highWatermark;
    if (raft === undefined || highWatermark === undefined) return 'has no high watermark';
    const id = { offset: highWatermark, epoch: Number(log.history()[highWatermark - 1]?.split(':', 1)[0]) };
    const allowed = checkNewSnapshot({ log, highWatermark }, id, true);
    if (!allowed.ok) return allowed.error.message;
    log.makeSnapshot(highWatermark);
    return `has snapshot ${id.offset}-${id.epoch}`;
  }

  /** Deletes the records that the latest snapshot covers. Returns the outcome as a transcript line. */
  clean(): string {
    const newest = this.log.latestSnapshot();
    if (newest === undefined) return 'has no snapshot';
    // Like the real driver, do not clean the log while a snapshot is being installed.
    if (this.raft !== undefined && newest.offset > (this.raft.highWatermark ?? 0)) return 'is installing a snapshot';
    this.log.cleanTo(newest);
    return `log starts at ${newest.offset}`;
  }

  serve(request: RaftRequest, reply: (response: RaftResponse) => void): void {
    const requestId = this.nextRequestId++;
    this.replies.set(requestId, reply);
    this.observer.received(this, request);
    this.input((raft) => {
      raft.request(requestId, request);
    });
  }

  /** Passes an input to the state machine and carries out the resulting effects. */
  input(give: (raft: Raft) => void): void {
    const { raft } = this;
    if (raft === undefined) return;
    give(raft);
    const effects = raft.takeEffects();
    this.observer.effects(this, effects);
    this.beginFlush(effects);
    this.beginInstall(effects);
    this.scheduleTick(effects.nextTickMs ?? Infinity);
    this.held.push(effects);
    this.release();
  }

  /** Schedules a callback that is skipped if the node is killed or restarted first. */
  private inThisIncarnation(delayMs: number, run: () => void): void {
    const incarnation = this.incarnations;
    this.events.after(delayMs, () => {
      if (this.incarnations === incarnation && this.raft !== undefined) run();
    });
  }

  private beginFlush({ flush }: RaftEffects): void {
    if (flush === undefined) return;
    const complete = this.log.beginFlush();
    this.inThisIncarnation(this.options.flushMs, () => {
      complete();
      this.input((raft) => {
        raft.flushed(flush);
      });
    });
  }

  private beginInstall({ installSnapshot: id }: RaftEffects): void {
    if (id === undefined) return;
    this.inThisIncarnation(this.options.flushMs, () => {
      if (!this.log.placeReceived()) {
        this.installsRejected += 1;
        this.input((raft) => {
          raft.snapshotRejected(id);
        });
        return;
      }
      this.inThisIncarnation(this.options.flushMs, () => {
        this.log.restartAt(id);
        this.isInstalling = true;
        this.inThisIncarnation(this.options.flushMs, () => {
          this.isInstalling = false;
          this.installs += 1;
          this.input((raft) => {
            raft.snapshotInstalled(id);
          });
        });
      });
    });
  }

  private scheduleTick(atMs: number): void {
    this.tickAtMs = atMs;
    if (atMs === Infinity) return;
    this.inThisIncarnation(atMs - this.events.nowMs, () => {
      if (this.tickAtMs !== atMs) return;
      this.input((raft) => {
        raft.tick();
      });
    });
  }

  private release(): void {
    while (!this.isPersisting) {
      const effects = this.held.shift();
      if (effects === undefined) return;
      const { persist } = effects;
      if (persist === undefined) {
        this.carryOut(effects);
        continue;
      }
      this.isPersisting = true;
      this.inThisIncarnation(this.options.persistMs, () => {
        this.file = persist;
        this.isPersisting = false;
        this.carryOut(effects);
        this.release();
      });
    }
  }

  private carryOut(effects: RaftEffects): void {
    for (const { requestId, response } of effects.responses) {
      this.observer.responses(this, response);
      this.replies.get(requestId)?.(response);
      this.replies.delete(requestId);
    }
    for (const outgoing of effects.requests) this.send(outgoing);
    if (effects.stopped) this.kill({ losesUnflushed: false });
  }

  private send({ endpoint, correlationId, request, timeoutMs }: RaftEffects['requests'][number]): void {
    const incarnation = this.incarnations;
    const settle = (give: (raft: Raft) => void): void => {
      if (this.incarnations === incarnation) this.input(give);
    };
    const to = Number(endpoint.host.slice('node'.length));
    this.network.call({
      from: this.id,
      to,
      port: endpoint.port,
      request,
      timeoutMs,
      responded: (response) => {
        if (this.incarnations === incarnation && this.raft !== undefined) this.observer.received(this, response, to);
        settle((raft) => {
          raft.response(correlationId, response);
        });
      },
      failed: (reason) => {
        settle((raft) => {
          raft.requestFailed(correlationId, reason);
        });
      },
    });
  }
}
