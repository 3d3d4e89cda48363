import {
  allocateProducerIdsRpc,
  alterPartitionRpc,
  brokerAdminRpcs,
  brokerHeartbeatRpc,
  registerBrokerRpc,
  type Rpc,
} from '@milena/cluster-protocol';
import type { ActiveControllerChannel } from '@milena/controller-client';
import type { MetadataImage, SupportedFeature } from '@milena/metadata';
import { offset, success, uuidFromBytes, type Result, type Uuid } from '@milena/model';
import { sleep } from '@milena/platform';
import type { MemoryServer, SeededRandom } from '@milena/platform/testing';
import type { ChoiceStream } from '../choices/choice-stream';
import type { World } from '../world';
import { callController } from './call-controller';
import { isrProposals, type IsrTarget } from './isr-proposals';
import type { ProducerIdBlocks } from './producer-id-blocks';

const HEARTBEAT_PAUSE_MS = 400;
const SHUTDOWN_HEARTBEATS_MAX = 10;
const STALE_REQUESTS_AFTER_UPGRADE_MS = 1000;
const PRINCIPAL = 'User:simulation';
const EMPTY_LOG = {
  logStartOffset: offset(0),
  logEndOffset: offset(0),
  highWatermark: offset(0),
  sizeBytes: 0,
  isLeader: false,
  lastEpoch: -1,
  epochStarts: [],
};

/** An action of a fake broker, apart from regular heartbeats. Times are in virtual milliseconds. */
type BrokerAction =
  | { readonly do: 'fall silent'; readonly forMs: number }
  /** The broker is killed and restarts. Requests of its previous incarnation arrive after `hauntsAfterMs`. */
  | { readonly do: 'restart'; readonly hauntsAfterMs: number }
  | { readonly do: 'stop in order'; readonly hauntsAfterMs: number; readonly downMs: number }
  /** The broker proposes an ISR change for one partition that it leads, selected by `rank` from 0 to 1. */
  | { readonly do: 'change isr'; readonly wish: IsrTarget; readonly rank: number }
  | { readonly do: 'request producer ids' };

/** Options of `FakeBroker`. */
export interface FakeBrokerOptions {
  readonly world: World;
  readonly controllers: ActiveControllerChannel;
  /** The inter-broker listener, on which the broker reports empty logs to the controller. */
  readonly server: MemoryServer;
  readonly clusterId: Uuid;
  readonly brokerId: number;
  readonly producerIds: ProducerIdBlocks;
  /** Returns the latest committed metadata of any running controller, from which the broker learns what it leads. */
  image(): MetadataImage;
  /** Returns the latest metadata that was ever committed. */
  truth(): MetadataImage;
  /** Returns the features that the broker's software supports. The broker restarts when they change. */
  features(): readonly SupportedFeature[];
}

/**
 * A fake broker that only talks to the controller and stores no records. It registers, sends heartbeats, falls silent
 * until fenced, is killed or shuts down cleanly, restarts as a new incarnation, and requests producer ids and ISR
 * changes. Requests of its previous incarnations arrive late and must all be rejected (P13).
 */
export class FakeBroker {
  readonly #random: SeededRandom;
  /** The random stream for the broker's actions. Ids and metadata lag come from `#random` and are not scripted. */
  readonly #choices: SeededRandom;
  readonly #stream: ChoiceStream<BrokerAction>;
  readonly #directory: Uuid;
  #epoch: number | undefined;
  #incarnation: Uuid;
  /** Broker epoch of the previous incarnation if it shut down cleanly; -1 if it was killed. */
  #previousEpoch = -1;
  #features: readonly SupportedFeature[];
  /** The broker's view of the metadata, which sometimes lags. */
  #image: MetadataImage;
  #isDisturbed = true;

  constructor(private readonly options: FakeBrokerOptions) {
    this.#random = options.world.random.fork(`living broker ${options.brokerId}`);
    this.#choices = this.#random.fork('choices');
    this.#stream = options.world.choices.stream(`broker ${options.brokerId}`);
    this.#directory = this.#newId();
    this.#incarnation = this.#newId();
    this.#features = options.features();
    this.#image = options.image();
  }

  start(): void {
    const { server } = this.options;
    server.unary(brokerAdminRpcs.describeReplicaLogs.method, (bytes) => {
      const logs = brokerAdminRpcs.describeReplicaLogs
        .decodeRequest(bytes)
        .partitions.map((topicPartition) => ({ topicPartition, ...EMPTY_LOG }));
      return Promise.resolve(success(brokerAdminRpcs.describeReplicaLogs.encodeResponse({ logs })));
    });
    server.start();
    void this.#live();
  }

  /** Stops the broker's failures. From now on it proposes a full ISR for the partitions that it leads. */
  settle(): void {
    this.#isDisturbed = false;
  }

  async #live(): Promise<never> {
    for (;;) {
      if (!this.#isDisturbed || this.#random.chance(0.7)) this.#image = this.options.image();
      if (this.#features !== this.options.features()) this.#restart(this.#epoch, STALE_REQUESTS_AFTER_UPGRADE_MS);
      else if (this.#epoch === undefined) await this.#register();
      else if (this.#isDisturbed) await this.#takeTurn(this.#epoch);
      else if (await this.#isEpochValid(this.#epoch)) await this.#changeIsr(this.#epoch, () => true, 'all in sync');
      await this.#pause(this.#epoch === undefined ? 100 : HEARTBEAT_PAUSE_MS);
    }
  }

  async #takeTurn(epoch: number): Promise<void> {
    const action = this.#stream.due(() => this.#draw());
    switch (action?.do) {
      case 'fall silent':
        return this.#pause(action.forMs);
      case 'restart':
        return this.#restart(epoch, action.hauntsAfterMs);
      case 'stop in order':
        return this.#controlledShutdown(epoch, action);
      case 'change isr':
        if (!(await this.#isEpochValid(epoch))) return;
        return this.#changeIsr(epoch, (index, count) => index === Math.floor(action.rank * count), action.wish);
      case 'request producer ids':
        if (!(await this.#isEpochValid(epoch))) return;
        return this.#allocateProducerIds(epoch);
      default:
        await this.#isEpochValid(epoch);
    }
  }

  #draw(): BrokerAction | undefined {
    const random = this.#choices;
    if (random.chance(0.04)) return { do: 'fall silent', forMs: random.below(6000) };
    const hauntsAfterMs = 500 + random.below(3000);
    if (random.chance(0.04)) return { do: 'restart', hauntsAfterMs };
    if (random.chance(0.03)) return { do: 'stop in order', hauntsAfterMs, downMs: random.below(2000) };
    const wish = random.chance(0.5) ? 'alone' : 'all in sync';
    if (random.chance(0.4)) return { do: 'change isr', wish, rank: random.fraction() };
    return random.chance(0.2) ? { do: 'request producer ids' } : undefined;
  }

  /** Starts a new incarnation, while requests of the old one are still in flight. */
  #restart(oldEpoch: number | undefined, hauntsAfterMs: number): void {
    this.#incarnation = this.#newId();
    this.#features = this.options.features();
    this.#epoch = undefined;
    this.#previousEpoch = -1;
    if (oldEpoch === undefined) return;
    this.options.world.time.timers.after(hauntsAfterMs, () => void this.#sendStaleRequests(oldEpoch));
  }

  /** Sends requests with the broker epoch of a previous incarnation. All must be rejected. */
  async #sendStaleRequests(oldEpoch: number): Promise<void> {
    const present = this.#epoch;
    if (present === undefined || present <= oldEpoch) return;
    const { world, brokerId } = this.options;
    const identity = { principal: PRINCIPAL, brokerId, brokerEpoch: oldEpoch };
    const received = [
      await this.#heartbeat(oldEpoch),
      await this.#call(alterPartitionRpc, { ...identity, topics: [] }),
      await this.#call(allocateProducerIdsRpc, identity),
    ];
    if (!received.some((response) => response?.ok === true)) return;
    const text = `a request of broker ${brokerId} with epoch ${oldEpoch} was accepted after it registered with ${present}`;
    world.report('P13 broker epoch', text);
  }

  async #register(): Promise<void> {
    const { clusterId, brokerId, world } = this.options;
    const incarnationId = this.#incarnation;
    const isHeld = this.options.image().broker(brokerId)?.fenced === false;
    const response = await this.#call(registerBrokerRpc, {
      principal: PRINCIPAL,
      clusterId,
      brokerId,
      incarnationId,
      listeners: [{ name: 'INTERNAL', ...this.options.server.endpoint, securityProtocol: 'PLAINTEXT' }],
      features: this.#features,
      logDirectories: [this.#directory],
      previousBrokerEpoch: this.#previousEpoch,
    });
    if (response?.ok !== true || incarnationId !== this.#incarnation) return;
    if (isHeld) world.mark('a broker took over its own registration');
    this.#epoch = response.value.brokerEpoch;
  }

  /** Sends a heartbeat. Resolves to whether the broker epoch is still valid; no response counts as valid. */
  async #isEpochValid(epoch: number): Promise<boolean> {
    const response = await this.#heartbeat(epoch);
    if (response === undefined || response.ok) return true;
    const { code } = response.error;
    if (code !== 'STALE_BROKER_EPOCH' && code !== 'BROKER_ID_NOT_REGISTERED') return true;
    this.#epoch = undefined;
    return false;
  }

  #heartbeat(brokerEpoch: number, wantShutDown = false) {
    return this.#call(brokerHeartbeatRpc, {
      principal: PRINCIPAL,
      brokerId: this.options.brokerId,
      brokerEpoch,
      currentMetadataOffset: Math.max(brokerEpoch, this.options.image().provenance.offset),
      wantFence: false,
      wantShutDown,
      offlineLogDirectories: [],
    });
  }

  /**
   * Performs a controlled shutdown and checks that the broker leads no partition once it may stop. A broker that never
   * gets permission is killed.
   */
  async #controlledShutdown(
    epoch: number,
    { hauntsAfterMs, downMs }: Extract<BrokerAction, { do: 'stop in order' }>,
  ): Promise<void> {
    const { world, brokerId, truth } = this.options;
    let mayStop = false;
    for (let attempt = 0; attempt < SHUTDOWN_HEARTBEATS_MAX && !mayStop; attempt += 1) {
      const response = await this.#heartbeat(epoch, true);
      mayStop = response?.ok === true && response.value.shouldShutDown;
      if (!mayStop) await this.#pause(HEARTBEAT_PAUSE_MS / 2);
    }
    this.#restart(epoch, hauntsAfterMs);
    if (!mayStop) return;
    this.#previousEpoch = epoch;
    world.mark('a broker stopped in good order');
    const [led] = truth().hostedPartitions(brokerId, 'leader');
    if (led !== undefined) {
      const text = `broker ${brokerId} may shut down but still leads ${led.topic.name}-${led.partition}`;
      world.report('P13 fenced brokers lead nothing', text);
    }
    await this.#pause(downMs);
  }

  async #allocateProducerIds(brokerEpoch: number): Promise<void> {
    const { brokerId, producerIds } = this.options;
    const response = await this.#call(allocateProducerIdsRpc, { principal: PRINCIPAL, brokerId, brokerEpoch });
    if (response?.ok === true) producerIds.given(brokerId, response.value.firstProducerId, response.value.count);
  }

  /** Sends AlterPartition for the proposed ISR changes that `isChosen` selects. */
  async #changeIsr(
    brokerEpoch: number,
    isChosen: (index: number, count: number) => boolean,
    wish: IsrTarget,
  ): Promise<void> {
    const { brokerId, world } = this.options;
    const proposed = isrProposals(this.#image, brokerId, wish);
    const topics = proposed.filter((_, index) => isChosen(index, proposed.length));
    if (topics.length === 0) return;
    const response = await this.#call(alterPartitionRpc, { principal: PRINCIPAL, brokerId, brokerEpoch, topics });
    if (response !== undefined) world.note(`alter partition by ${brokerId}`);
  }

  /** Calls the controller. Resolves to undefined if there was no response. */
  async #call<Request, Value>(rpc: Rpc<Request, Result<Value>>, request: Request): Promise<Result<Value> | undefined> {
    const outcome = await callController(this.options.controllers, rpc, request);
    return outcome.hasResponse ? outcome.response : undefined;
  }

  #newId(): Uuid {
    return uuidFromBytes(this.#random.bytes(16));
  }

  #pause(ms: number): Promise<void> {
    return sleep(this.options.world.time.timers, ms);
  }
}
