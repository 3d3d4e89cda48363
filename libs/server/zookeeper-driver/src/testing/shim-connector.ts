import type { Endpoint } from '@milena/model';
import type { PacketConnection, PacketConnector, PacketHandlers } from '@milena/platform';
import { OPERATION_IDS } from '@milena/zookeeper';
import type { ShimFixture } from '@milena/zookeeper-server/testing';

const LATENCY_MS = 1;
/** Position of the operation in a request header. A connect request has the upper half of a zxid there. */
const OPERATION_AT = 4;

/** A fault injected into a server, as seen by its clients. */
type Trouble = 'none' | 'refuses' | 'is silent' | 'talks nonsense';

/** The part of a call that a broken connection loses. */
type Loss = 'request' | 'response';

interface Server {
  readonly shim: ShimFixture;
  trouble: Trouble;
}

/** Test connector to shims on virtual time. The port of an endpoint is the index of a shim in the list. */
export class ShimConnector implements PacketConnector {
  readonly #servers: readonly Server[];
  readonly #connections: ShimConnection[] = [];
  readonly #losses: Loss[] = [];
  /** Ports that were tried, in order. */
  readonly tried: number[] = [];

  constructor(shims: readonly ShimFixture[]) {
    this.#servers = shims.map((shim) => ({ shim, trouble: 'none' }));
  }

  connect({ port }: Endpoint, handlers: PacketHandlers): PacketConnection {
    this.tried.push(port);
    const connection = new ShimConnection(this.#server(port), handlers, this.#losses);
    this.#connections.push(connection);
    return connection;
  }

  /** Sets a server's fault from now on. `refuses` also closes its open connections. */
  trouble(port: number, trouble: Trouble): void {
    const server = this.#server(port);
    server.trouble = trouble;
    for (const connection of this.#connections) {
      if (trouble === 'refuses' && connection.server === server) connection.close();
    }
  }

  /** Breaks the connection at each of the next multi requests, before ZooKeeper gets it or as it responds. */
  loseMultis(losses: readonly Loss[]): void {
    this.#losses.push(...losses);
  }

  /** Closes all connections. */
  breakOff(): void {
    for (const connection of this.#connections) connection.close();
  }

  #server(port: number): Server {
    const server = this.#servers[port];
    if (server === undefined) throw new Error(`no shim ${port}`);
    return server;
  }
}

class ShimConnection implements PacketConnection {
  #isClosed = false;
  #lostXid: number | undefined;
  #taken: Promise<void> = Promise.resolve();
  #client: ReturnType<ShimFixture['server']['accept']> | undefined;

  constructor(
    readonly server: Server,
    private readonly handlers: PacketHandlers,
    private readonly losses: Loss[],
  ) {
    this.#later(() => this.#open());
  }

  send(packet: Buffer): void {
    const sent = Buffer.from(packet);
    const loss = sent.readInt32BE(OPERATION_AT) === OPERATION_IDS.multi ? this.losses.shift() : undefined;
    if (loss === 'request') return this.close();
    if (loss === 'response') this.#lostXid = sent.readInt32BE();
    this.#later(() => {
      this.#taken = this.#taken.then(() => (this.#isClosed ? undefined : this.#client?.receive(sent)));
    });
  }

  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.server.shim.time.timers.after(LATENCY_MS, () => {
      this.#client?.closed();
      this.handlers.onClosed('closed');
    });
  }

  #open(): void {
    if (this.server.trouble === 'refuses') return this.close();
    this.#client = this.server.shim.server.accept({
      remoteAddress: '10.0.0.1:1',
      send: (packet) => this.#respond(Buffer.from(packet)),
      close: () => this.#later(() => this.close()),
    });
    this.handlers.onOpen();
  }

  #respond(packet: Buffer): void {
    const { trouble } = this.server;
    if (trouble === 'is silent') return;
    if (packet.readInt32BE() === this.#lostXid) return this.close();
    this.#later(() => this.handlers.onPacket(trouble === 'talks nonsense' ? packet.subarray(0, 9) : packet));
  }

  #later(run: () => void): void {
    this.server.shim.time.timers.after(LATENCY_MS, () => {
      if (!this.#isClosed) run();
    });
  }
}
