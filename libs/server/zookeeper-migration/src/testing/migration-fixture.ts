import { createTopicsRpc, describeMigrationRpc, rollbackMigrationRpc, type Rpc } from '@milena/cluster-protocol';
import { decide } from '@milena/controller';
import { createControllerServer, type ControllerServer } from '@milena/controller-server';
import { FakeQuorum, testConfig, topicRequest } from '@milena/controller-server/testing';
import { brokerRecord } from '@milena/metadata';
import { timestampMs, type Result } from '@milena/model';
import { noMeter, type PacketConnector, type ReadMetric } from '@milena/platform';
import { createRecordingLogger, createSeededRandom, type NetworkProcess } from '@milena/platform/testing';
import { callTo, readMigrationBody, type ZookeeperCall } from '@milena/zookeeper';
import { MIGRATION_PATH, type MigrationStatus } from '@milena/zookeeper-controller';
import { SESSION_MS, ZOOKEEPER_ADDRESS, ZookeeperModeFixture } from '@milena/zookeeper-controller-server/testing';
import { ShimConnector } from '@milena/zookeeper-driver/testing';
import { createMigrationDriver } from '../migration-driver';

const PORT = 9093;
const CALL_MS = 20_000;
const IDS = [101, 102];

/** A connector to the shim that can delay what a controller sends. */
class DelayingConnector extends ShimConnector {
  #held: (() => void)[] | undefined;

  hold(): void {
    this.#held = [];
  }

  /** Delivers what was held, in order. */
  release(): void {
    const held = this.#held ?? [];
    this.#held = undefined;
    for (const deliver of held) deliver();
  }

  override connect(...target: Parameters<PacketConnector['connect']>) {
    const connection = super.connect(...target);
    const pass = (deliver: () => void): void => (this.#held === undefined ? deliver() : void this.#held.push(deliver));
    return {
      send(packet: Buffer) {
        const copy = Buffer.from(packet);
        pass(() => connection.send(copy));
      },
      close: () => pass(() => connection.close()),
    };
  }
}

interface TestController {
  readonly server: ControllerServer;
  readonly process: NetworkProcess;
  readonly zookeeper: DelayingConnector;
  readonly gauges: Map<string, ReadMetric>;
}

/** Test fixture: real brokers in ZooKeeper mode with the topic `old`, and the controllers 101 and 102 on a fake quorum. */
export class MigrationFixture {
  readonly logger = createRecordingLogger();
  readonly #controllers = new Map<number, TestController>();
  readonly #operator;
  quorum: FakeQuorum;
  #attempts = 0;

  private constructor(readonly brokers: ZookeeperModeFixture) {
    this.#operator = brokers.operator();
    this.quorum = this.provision();
  }

  /** Starts the brokers 1 and 2 with the migration enabled, and controllers of which none is elected yet. */
  static async started(): Promise<MigrationFixture> {
    const brokers = await ZookeeperModeFixture.started();
    brokers.quorum = IDS.map((id) => ({ host: `controller${id}`, port: PORT }));
    await brokers.start(1, 2);
    const fixture = new MigrationFixture(brokers);
    await brokers.call(brokers.controller()?.id ?? -1, createTopicsRpc, topicRequest('old', 2));
    return fixture;
  }

  /** Returns a fixture in phase HYBRID, with 101 as the active controller. */
  static async hybrid(): Promise<MigrationFixture> {
    const fixture = await MigrationFixture.started();
    fixture.quorum.elect(101);
    await fixture.untilHybrid();
    return fixture;
  }

  /** Returns a fixture in phase DUAL_WRITE whose brokers are registered in KRaft mode, but have stopped. */
  static async dualWrite(): Promise<MigrationFixture> {
    const fixture = await MigrationFixture.hybrid();
    const { server } = fixture.controller();
    const records = server
      .committedImage()
      .brokers()
      .map((broker) => ({ ...brokerRecord(broker), isMigratingZkBroker: false }));
    for (const { brokerId } of records) fixture.brokers.kill(brokerId);
    await fixture.brokers.until('the znodes expire', () => server.committedImage().brokers().length === 0, 60_000);
    await fixture.brokers.time.resolve(server.submit(() => decide(records, null), { operation: 'register' }));
    return fixture;
  }

  /** Replaces the controllers, none of which may be active, with newly formatted ones. */
  provision(): FakeQuorum {
    this.#attempts += 1;
    for (const { process } of this.#controllers.values()) process.crash();
    this.quorum = new FakeQuorum(this.brokers.time.timers);
    for (const id of IDS) this.#controllers.set(id, this.#startController(id));
    return this.quorum;
  }

  /** Restarts a standby controller without the flag of the migration. */
  restartWithoutFlag(id: number): void {
    this.controller(id).process.crash();
    const log = this.quorum.join(id);
    this.#controllers.set(id, this.#startController(id, log, false));
    // The fake quorum delivers only new batches to a node that joins.
    const committed = this.quorum.batches.filter(({ lastOffset }) => lastOffset < this.quorum.committedEnd);
    for (const batch of committed) log.listener?.onCommitted({ ...batch, timestamp: timestampMs(0) });
  }

  controller(id = this.quorum.leader.leaderId ?? -1): TestController {
    const controller = this.#controllers.get(id);
    if (controller === undefined) throw new Error(`no controller ${id}`);
    return controller;
  }

  /** Reads a gauge of the active controller, by the last part of its name. */
  gauge(name: string): unknown {
    return this.controller().gauges.get(`kafka_controller_kafkacontroller_${name}`)?.();
  }

  /** Calls a controller, by default the active one. Returns the error name if the call itself fails. */
  async call<Request, Response>(rpc: Rpc<Request, Response>, request: Request, id = this.quorum.leader.leaderId) {
    const { network, time } = this.brokers;
    const channel = network.join('operator').connector.connect({ host: `controller${id}`, port: PORT }, 'spec');
    const called = channel.unary(rpc.method, rpc.encodeRequest(request), { timeoutMs: CALL_MS });
    const outcome = await time.resolve(called, 2 * CALL_MS);
    channel.close();
    return outcome.ok ? rpc.decodeResponse(outcome.value) : (outcome.error.failure?.code ?? outcome.error.reason);
  }

  async status(): Promise<MigrationStatus> {
    const response = await this.call(describeMigrationRpc, {});
    if (typeof response === 'string' || !response.ok) throw new Error(JSON.stringify(response));
    return response.value;
  }

  rollBack({ validateOnly = false, timeoutMs = 10_000 } = {}): Promise<Result<MigrationStatus> | string> {
    return this.call(rollbackMigrationRpc, { principal: 'User:operator', validateOnly, timeoutMs });
  }

  createTopic(name: string) {
    return this.call(createTopicsRpc, topicRequest(name, 2));
  }

  /** Sends an operator's request to ZooKeeper. Throws if it fails. */
  async zookeeper<Response>(call: ZookeeperCall<Response>): Promise<Response> {
    const result = await this.brokers.time.resolve(this.#operator.request(call));
    if (!result.ok) throw new Error(result.error);
    return result.value;
  }

  async topicZnodes(): Promise<readonly string[]> {
    return [...(await this.zookeeper(callTo.getChildren('/brokers/topics'))).names].sort();
  }

  /** The content of /migration; undefined if the znode is missing or has no migration id. */
  async migrationZnode() {
    const found = await this.brokers.time.resolve(this.#operator.request(callTo.getData(MIGRATION_PATH)));
    return found.ok ? readMigrationBody(found.value.data) : undefined;
  }

  async pass(ms: number): Promise<void> {
    await this.brokers.time.runUntil(() => false, ms);
  }

  async untilHybrid(): Promise<void> {
    const isDone = () => this.gauge('zkmigrationstate') === 1 && this.gauge('zkwritebehindlag') === 0;
    await this.brokers.until('the metadata is loaded and written', isDone);
  }

  /** Waits until both brokers have been pushed the topic. */
  untilPushed(topic: string): Promise<void> {
    const has = (id: number) => this.brokers.broker(id).server.context.image().topicByName(topic) !== undefined;
    return this.brokers.until(`the brokers have ${topic}`, () => has(1) && has(2), 60_000);
  }

  #startController(nodeId: number, metadataLog = this.quorum.join(nodeId), hasFlag = true): TestController {
    const { network, time, tracer, clusterId, shim, fatal } = this.brokers;
    const process = network.join(`controller${nodeId}`);
    const serviceHost = process.server(PORT);
    const gauges = new Map<string, ReadMetric>();
    const platform = {
      clock: time.clock,
      timers: time.timers,
      logger: this.logger,
      tracer: tracer.of(`controller ${nodeId}`),
      random: createSeededRandom(1000 * this.#attempts + nodeId),
      meter: { ...noMeter, gauge: (name: string, _: string, read: ReadMetric) => void gauges.set(name, read) },
    };
    const server = testConfig({
      ...this.brokers.keys,
      'zookeeper.metadata.migration.enable': `${hasFlag}`,
      'zookeeper.connect': 'zookeeper:2181',
      'broker.session.timeout.ms': '9000',
    });
    const common = {
      platform,
      nodeId,
      serviceHost,
      connector: process.connector,
      metadataLog,
      onFatal: (error: Error) => void fatal.push(error),
    };
    const controller = createControllerServer({ ...common, config: { clusterId, server } });
    const connector = new DelayingConnector([shim]);
    const zookeeper = { connector, address: ZOOKEEPER_ADDRESS, timeoutMs: SESSION_MS, acl: undefined };
    createMigrationDriver({ ...common, clusterId, server, controller, ...(hasFlag && { zookeeper }) }).start();
    controller.start();
    serviceHost.start();
    return { server: controller, process, zookeeper: connector, gauges };
  }
}
