import { once } from 'node:events';
import { createServer, type Server } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import { brokerHeartbeatRpc, registerBrokerRpc, type Rpc } from '@milena/cluster-protocol';
import { SUPPORTED_FEATURES } from '@milena/metadata';
import { randomUuid } from '@milena/model';
import type { Platform } from '@milena/platform';
import { portOf } from '../../conformance/harness/port-of.ts';

const heartbeatMs = 1_000;

interface Options {
  platform: Platform;
  principal: string;
  clusterId: string;
  /** Calls the active controller. Resolves to undefined without a response. */
  send: <Request, Response>(rpc: Rpc<Request, Response>, request: Request) => Promise<Response | undefined>;
  appliedOffset: () => number;
}

interface StubBroker {
  epoch: number;
  wantShutDown: boolean;
  isSilent: boolean;
  mayStop: boolean;
  home: Server;
}

/** Stub brokers that register, send heartbeats and shut down like real ones, but have no logs. */
export class LoglessBrokers {
  #brokers = new Map<number, StubBroker>();
  readonly options: Options;

  constructor(options: Options) {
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
    const broker = this.#brokers.get(brokerId)!;
    broker.wantShutDown = true;
    return () => broker.mayStop;
  }

  /** Stops the broker's heartbeats and closes its port. */
  crash(brokerId: number) {
    const broker = this.#brokers.get(brokerId)!;
    broker.isSilent = true;
    broker.home.close();
  }

  async #start(brokerId: number) {
    const { send, platform, principal, clusterId } = this.options;
    // A broker whose port refuses connections is fenced at once, so the stub must listen.
    const home = createServer((socket) => socket.on('error', () => {}));
    await once(home.listen(0, '127.0.0.1'), 'listening');
    const newId = () => randomUuid((size) => platform.random.bytes(size));
    const port = portOf(home);
    const listeners = ['PLAINTEXT', 'INTERNAL'].map((name) => ({
      name,
      host: '127.0.0.1',
      port,
      securityProtocol: 'PLAINTEXT' as const,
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
    for (; !registered?.ok; registered = await send(registerBrokerRpc, registration)) await delay(100);
    const broker = { epoch: registered.value.brokerEpoch, wantShutDown: false, isSilent: false, mayStop: false, home };
    this.#brokers.set(brokerId, broker);
    void this.#heartbeats(brokerId, broker);
  }

  async #heartbeats(brokerId: number, broker: StubBroker) {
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
      broker.mayStop = beat?.ok === true && beat.value.shouldShutDown;
      await delay(broker.wantShutDown ? 20 : heartbeatMs);
    }
  }
}
