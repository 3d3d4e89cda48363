import { renewZookeeperSessionsRpc, writeZnodesRpc } from '@milena/cluster-protocol';
import type { ControllerCalls } from '@milena/controller-client';
import { decodeMetadataRecord, type ZnodeChange, type ZnodesImage } from '@milena/metadata';
import { invariant, offset } from '@milena/model';
import { sleep, type UnaryOutcome } from '@milena/platform';
import type { SeededRandom } from '@milena/platform/testing';
import type { MetadataLogListener } from '@milena/raft-driver';
import type { ZookeeperServerOptions } from '@milena/zookeeper-server';
import { ShimTestCluster } from '@milena/zookeeper-server/testing';
import type { ChoiceStream } from '../choices/choice-stream';
import { Machine, type ProcessIncarnation } from '../machine';
import type { World } from '../world';
import { attachZookeeperServer, ZOOKEEPER_PORT } from './attach-zookeeper-server';

/**
 * Receives each committed znode transaction and the session that made it; `by` is undefined for the end of a session.
 */
export type ZnodeObserver = (changes: readonly ZnodeChange[], by: number | undefined) => void;

/** Options of `ZookeeperEnsemble`. */
export interface ZookeeperEnsembleOptions {
  readonly world: World;
  readonly servers: number;
  /** Maximum time until a server applies a committed change. */
  readonly lagMsMax: number;
  /** Mean time between leader elections; 0 for none. */
  readonly meanElectionPauseMs: number;
}

/** A leader election, during which the ensemble has no leader for `forMs`. */
interface ElectionAction {
  readonly do: 'elect a leader';
  readonly forMs: number;
}

const STEP_MS = 10;
const RENEWAL_MS = 100;
const ELECTION_MS_MAX = 2_500;
const CALL_MS_MAX = 2;

/**
 * A simulated ZooKeeper ensemble: one total order of changes, which each server applies with some lag. The servers are
 * Milena's shims, which respond as Apache ZooKeeper does (conformance case `differential/zookeeper-protocol`). Their
 * machines can crash, pause and be partitioned; the committed state is in memory and never lost.
 */
export class ZookeeperEnsemble {
  readonly machines: readonly Machine[];
  readonly #cluster: ShimTestCluster;
  readonly #random: SeededRandom;
  readonly #elections: ChoiceStream<ElectionAction>;
  readonly #observers: ZnodeObserver[] = [];
  #writer: number | undefined;
  #isLed = true;
  #lagMsMax: number;

  constructor(private readonly options: ZookeeperEnsembleOptions) {
    const { world, servers, lagMsMax } = options;
    this.#lagMsMax = lagMsMax;
    this.#random = world.random.fork('zookeeper ensemble');
    this.#elections = world.choices.stream('zookeeper ensemble');
    this.#cluster = new ShimTestCluster(world.time);
    this.#cluster.leader(1);
    this.#cluster.takeZnodes();
    this.#cluster.follow((deliver) => deliver(this.#observing()));
    this.machines = Array.from({ length: servers }, (_, index) => {
      const host = `zookeeper-${index + 1}`;
      const logger = world.logger.child({ host });
      const start = (incarnation: ProcessIncarnation): void => this.#serve(incarnation);
      return new Machine({ world, host, syncLatencyMs: { min: 0, max: 0 }, logger, start });
    });
  }

  /** The client endpoints of the servers. */
  get servers() {
    return this.machines.map(({ host }) => ({ host, port: ZOOKEEPER_PORT }));
  }

  /** The committed znodes. */
  get znodes(): ZnodesImage {
    return this.#cluster.znodes;
  }

  /** Registers an observer of all changes from now on. */
  watch(observer: ZnodeObserver): void {
    this.#observers.push(observer);
  }

  start(): void {
    for (const machine of this.machines) machine.start();
    if (this.#elections.isScripted || this.options.meanElectionPauseMs > 0) void this.#holdElections();
  }

  /** Stops leader elections and reduces the lag to a minimum. */
  settle(): void {
    this.#elections.end();
    this.#isLed = true;
    this.#lagMsMax = CALL_MS_MAX;
  }

  async #holdElections(): Promise<void> {
    const { world, meanElectionPauseMs } = this.options;
    const random = world.random.fork('elections of the zookeeper ensemble');
    for (;;) {
      const election = await this.#elections.next(
        () => 2 * random.fraction() * meanElectionPauseMs,
        () => ({ do: 'elect a leader', forMs: random.below(ELECTION_MS_MAX) }),
      );
      if (election === undefined) return;
      await this.#elect(election.forMs);
    }
  }

  /**
   * Simulates an election. Nothing commits meanwhile, and no session expires: the new leader resets all session
   * timeouts.
   */
  async #elect(forMs: number): Promise<void> {
    const { time } = this.options.world;
    const untilMs = time.nowMs() + forMs;
    this.#isLed = false;
    while (!this.#isLed && time.nowMs() < untilMs) {
      const sessions = [...this.znodes.sessions()].map(({ id, attachment }) => ({ sessionId: id, attachment }));
      const request = renewZookeeperSessionsRpc.encodeRequest(sessions);
      const renewed = await this.#cluster.unary(renewZookeeperSessionsRpc.method, request, 0);
      invariant(renewed.ok, 'a call within the ensemble must succeed', { forMs });
      await sleep(time.timers, RENEWAL_MS);
    }
    this.#isLed = true;
  }

  #serve(incarnation: ProcessIncarnation): void {
    const { world } = this.options;
    const calls: ControllerCalls = {
      unary: (method, request, timeoutMs) => this.#call(incarnation, method, request, timeoutMs),
    };
    attachZookeeperServer({
      world,
      incarnation,
      clusterId: 'ensemble',
      metadataLog: this.#followed(incarnation),
      controllerChannel: { ...calls, series: () => calls },
    });
  }

  /** Returns the log of changes as one server receives it: in order, each with a random delay. */
  #followed({ platform, isAlive }: ProcessIncarnation): ZookeeperServerOptions['metadataLog'] {
    const { world } = this.options;
    let lastContactMs = 0;
    return {
      health: () => this.#isLed,
      leaderHighWatermark: () => offset(this.#cluster.zxid),
      createSnapshot: () => Promise.resolve({ ok: true, value: undefined }),
      subscribe: (listener) =>
        this.#cluster.follow((deliver) => {
          if (!isAlive()) return;
          const nowMs = world.time.nowMs();
          lastContactMs = Math.max(lastContactMs, nowMs + this.#random.fraction() * this.#lagMsMax);
          platform.timers.after(lastContactMs - nowMs, () => deliver(listener));
        }),
    };
  }

  /** Sends a server's request to the leader, waiting for one if an election is in progress. */
  async #call(
    { platform }: ProcessIncarnation,
    method: string,
    request: Uint8Array,
    timeoutMs: number,
  ): Promise<UnaryOutcome> {
    const pause = (ms: number) => sleep(platform.timers, ms);
    const deadlineMs = platform.clock.monotonicMs() + timeoutMs;
    await pause(this.#random.fraction() * CALL_MS_MAX);
    while (!this.#isLed) {
      if (platform.clock.monotonicMs() > deadlineMs) {
        return { ok: false, error: { reason: 'timeout', message: 'the ensemble has no leader' } };
      }
      await pause(STEP_MS);
    }
    const response =
      method === writeZnodesRpc.method ? this.#write(request) : this.#cluster.unary(method, request, timeoutMs);
    await pause(this.#random.fraction() * CALL_MS_MAX);
    return response;
  }

  /** Applies the writes one client at a time, so that observers know which session made each change. */
  async #write(request: Uint8Array): Promise<UnaryOutcome> {
    const replies = writeZnodesRpc.decodeRequest(request).clients.map((client) => {
      this.#writer = client.session.sessionId;
      return this.#cluster.unary(writeZnodesRpc.method, writeZnodesRpc.encodeRequest({ clients: [client] }), 0);
    });
    this.#writer = undefined;
    const responses = (await Promise.all(replies)).map((response) => {
      invariant(response.ok, 'a call within the ensemble must succeed', {});
      return writeZnodesRpc.decodeResponse(response.value);
    });
    const zxid = Math.max(...responses.map((response) => response.zxid));
    return {
      ok: true,
      value: writeZnodesRpc.encodeResponse({ clients: responses.flatMap(({ clients }) => clients), zxid }),
    };
  }

  #observing(): MetadataLogListener {
    return {
      onSnapshot: () => undefined,
      onLeader: () => undefined,
      onLeaderChange: () => undefined,
      onResigned: () => undefined,
      onCommitted: ({ records }) => {
        for (const record of records.map((each) => decodeMetadataRecord(each))) {
          if (record.type !== 'ZnodeTransactionRecord') continue;
          for (const observe of this.#observers) observe(record.changes, this.#writer);
        }
      },
      onCommittedLeaderChange() {},
      onDelivered() {},
      onLocalReplayDone: undefined,
      onElection() {},
      onReplicaLost() {},
    };
  }
}
