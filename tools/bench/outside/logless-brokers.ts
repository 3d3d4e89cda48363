import { once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import { brokerHeartbeatRpc, registerBrokerRpc } from '@milena/cluster-protocol';
import { SUPPORTED_FEATURES } from '@milena/metadata';
import { randomUuid } from '@milena/model';

const heartbeatMs = 1_000;

/** Stub brokers that register, send heartbeats and shut down like real ones, but have no logs. */
export class LoglessBrokers {
  #brokers = new Map();

  constructor(options) {
    this.options = options;
  }

  /** Starts brokers and gives them time to be unfenced. */
  async start(count: number, firstId: number) {
    await Promise.all(Array.from({ length: count }, (_, index) => this.#start(firstId + index)));
  }

  /**
   * Starts a controlled shutdown. The returned function reports whether the controller has allowed the broker to stop.
   */
  shutDown(brokerId: number) {
    const broker = this.#brokers.get(brokerId);
    broker.wantShutDown = true;
    return () => broker.mayStop;
  }

  /** Stops the broker's heartbeats and closes its port. */
  crash(brokerId: number) {
    const broker = this.#brokers.get(brokerId);
    broker.isSilent = true;
    broker.home.close();
  }

  async #start(brokerId: number) {
    const { send, platform, principal, clusterId } = this.options;
    // A broker whose port refuses connections is fenced at once, so the stub must listen.
    const home = createServer((socket) => socket.on('error', () => {}));
    await once(home.listen(0, '127.0.0.1'), 'listening');
    const newId = () => randomUuid((size) => platform.random.bytes(size));
    const { port } = home.address() as AddressInfo;
    const listeners = ['PLAINTEXT', 'INTERNAL'].map((name) => ({
      name,
      host: '127.0.0.1',
      port,
      securityProtocol: 'PLAINTEXT',
    }));
    const registration = {
      principal,
      clusterId,
      brokerId,
      incarnationId: newId(),
      listeners,
      features: SUPPORTED_FEATURES,
      logDirectories: [newId()],
      previousBrokerEpoch: -1,
    };
    let registered = await send(registerBrokerRpc, registration);
    for (; !registered.ok; registered = await send(registerBrokerRpc, registration)) await delay(100);
    const broker = { epoch: registered.value.brokerEpoch, wantShutDown: false, isSilent: false, mayStop: false, home };
    this.#brokers.set(brokerId, broker);
    void this.#heartbeats(brokerId, broker);
  }

  async #heartbeats(brokerId: number, broker) {
    const { send, principal, appliedOffset } = this.options;
    while (!broker.isSilent && !broker.mayStop) {
      const beat = await send(brokerHeartbeatRpc, {
        principal,
        brokerId,
        brokerEpoch: broker.epoch,
        currentMetadataOffset: appliedOffset(),
        wantFence: false,
        wantShutDown: broker.wantShutDown,
        offlineLogDirectories: [],
      });
      broker.mayStop = beat.ok && beat.value.shouldShutDown;
      await delay(broker.wantShutDown ? 20 : heartbeatMs);
    }
  }
}
