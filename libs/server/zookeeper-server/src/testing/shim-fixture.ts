import { failure, offset } from '@milena/model';
import { noMeter, noTracer } from '@milena/platform';
import {
  createRecordingLogger,
  createSeededRandom,
  type RecordingLogger,
  type VirtualTime,
} from '@milena/platform/testing';
import type { MetadataLogListener } from '@milena/raft-driver';
import { whitelistedWords, type ServerRole } from '@milena/zookeeper';
import type { ClientChannel, ClientConnection } from '../client-channel';
import type { SaslAuthentication } from '../sasl-authentication';
import { ZookeeperServer } from '../zookeeper-server';
import type { ZookeeperSettings } from '../zookeeper-settings';
import { CLUSTER_ID, ShimTestCluster } from './shim-test-cluster';
import { ShimTestClient } from './shim-test-client';

/** Shim settings for specs: session timeouts of 1 to 10 s, and reads for 3 s without a quorum. */
export const SHIM_FIXTURE_SETTINGS: ZookeeperSettings = {
  version: '3.8.4-test, built on 2026-01-01 00:00 UTC',
  tickMs: 500,
  sessionTimeouts: { minMs: 1_000, maxMs: 10_000 },
  staleReadsMs: 3_000,
  watchLimits: { watcherBytesMax: 10_000, totalBytesMax: 20_000 },
  hiddenListener: 'INTERNAL',
  kafkaChroot: '/',
  superUsers: '',
  hasAuthorizer: false,
  allowsWithoutAcl: false,
  enabledWords: whitelistedWords(['*']),
  configuration: { clientPort: 2181, tickTime: 500 },
  environment: { 'host.name': 'test' },
};

/** Test fixture: a shim with an in-memory cluster and socketless clients, on virtual time. */
export class ShimFixture {
  readonly logger: RecordingLogger = createRecordingLogger();
  readonly server: ZookeeperServer;
  readonly following: boolean[] = [];
  /** Whether the shim sees a healthy quorum. */
  isHealthy = true;
  role: ServerRole = { mode: 'observer' };
  /** Called between two steps of a large batch, where a real shim serves its clients. */
  betweenSteps = (): void => undefined;
  #held: (() => void)[] | undefined;
  #clients = 0;

  constructor(
    readonly cluster = new ShimTestCluster(),
    settings: Partial<ZookeeperSettings> = {},
    readonly logins?: SaslAuthentication,
  ) {
    this.server = new ZookeeperServer({
      platform: {
        clock: this.time.clock,
        timers: this.time.timers,
        random: createSeededRandom(1),
        logger: this.logger,
        tracer: cluster.tracer?.of(`shim ${(cluster.shimCount += 1)}`) ?? noTracer,
        meter: noMeter,
      },
      settings: { ...SHIM_FIXTURE_SETTINGS, ...settings },
      metadataLog: {
        health: () => this.isHealthy,
        leaderHighWatermark: () => offset(cluster.zxid),
        subscribe: (listener) => this.#follow(listener),
        createSnapshot: () => Promise.resolve(failure('OPERATION_NOT_ATTEMPTED', 'the fixture has no snapshots')),
      },
      snapshotTriggers: { recordBytesMax: Infinity, intervalMs: 0 },
      controllerChannel: cluster,
      sha1: (bytes) => Buffer.from(`sha1 of ${bytes.toString()}`),
      role: () => this.role,
      onFollowing: (isFollowing) => this.following.push(isFollowing),
    });
  }

  /** Starts a shim on a log with leader 101, brokers 1 and 2, and znodes enabled. */
  static async started(
    settings?: Partial<ZookeeperSettings>,
    logins?: SaslAuthentication,
    cluster = new ShimTestCluster(),
  ): Promise<ShimFixture> {
    const fixture = new ShimFixture(cluster, settings, logins);
    fixture.cluster.leader(101);
    fixture.cluster.takeZnodes();
    for (const brokerId of [1, 2]) fixture.cluster.register(brokerId);
    return fixture.start();
  }

  /** Starts another shim on the same cluster. */
  beside(): Promise<ShimFixture> {
    return new ShimFixture(this.cluster).start();
  }

  get time(): VirtualTime {
    return this.cluster.time;
  }

  /** Holds back new log batches from the shim until `release`. */
  hold(): void {
    this.#held = [];
  }

  /** Delivers the first `count` held batches, and ends the hold if none remain. */
  release(count = Infinity): void {
    for (const deliver of this.#held?.splice(0, count) ?? []) deliver();
    if (this.#held?.length === 0) this.#held = undefined;
  }

  /** Returns a new client that has not performed the handshake. */
  client(principal?: string): ShimTestClient {
    this.#clients += 1;
    const remoteAddress = `10.0.0.1:${this.#clients}`;
    const accept = (channel: ClientChannel): ClientConnection => this.server.accept(channel, this.logins);
    return new ShimTestClient({ accept, remoteAddress, principal, time: this.time });
  }

  /** Returns a new client with a session. */
  async connected(options?: Parameters<ShimTestClient['connect']>[0]): Promise<ShimTestClient> {
    const client = this.client();
    await client.connect(options);
    return client;
  }

  /** Starts the shim and lets it catch up with the cluster. */
  async start(): Promise<this> {
    this.server.start(CLUSTER_ID);
    await this.time.advance(200);
    return this;
  }

  #follow(listener: MetadataLogListener): void {
    this.cluster.follow((deliver) => {
      const run = (): void => {
        for (const _ of deliver(listener) ?? []) this.betweenSteps();
      };
      if (this.#held === undefined) run();
      else this.#held.push(run);
    });
  }
}
