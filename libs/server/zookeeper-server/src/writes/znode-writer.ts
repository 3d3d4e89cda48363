import { writeZnodesRpc } from '@milena/cluster-protocol';
import { sleep, Waiters, type Platform, type Span } from '@milena/platform';
import type { ClientWrites, WriteZnodesResponse } from '@milena/zookeeper';
import type { CallController } from '../call-controller';
import { traceBatch } from '../tracing/batch-trace';

/** Size of one WriteZnodes call at which the remaining clients wait for the next call. */
const CALL_MAX = { packets: 128, bytes: 1024 * 1024 };

/**
 * Maximum linger for a call to collect as many clients as the previous one had. Most write again right after a
 * response.
 */
const GATHER_MS_MAX = 3;

/** A client with pending writes. */
export interface WritingClient extends Omit<ClientWrites, 'packets'> {
  readonly timeoutMs: number;
  /**
   * Returns the next write packets in order, at least one. Called at send time, so that late arrivals join the call.
   */
  nextPackets(countMax: number): readonly Buffer[];
  /** Returns the root spans of the traced writes among the packets that `nextPackets` returned last. */
  spans(): readonly Span[];
}

/**
 * Result of a client's writes: one reply per packet, to send once the tree reaches `zxid`, or a reason to disconnect.
 */
export type WrittenZnodes =
  | { readonly ok: true; readonly replies: readonly Buffer[]; readonly zxid: number }
  | { readonly ok: false; readonly reason: string };

interface WaitingClient {
  readonly client: WritingClient;
  readonly done: (written: WrittenZnodes) => void;
}

/**
 * Forwards the writes of all clients of a shim to the active controller. Only one call is in flight, and it batches the
 * writes that arrived during the previous one, because a call costs the controller far more than a write. Without a
 * response the outcome is unknown, which is signalled by closing the client's connection.
 */
export class ZnodeWriter {
  readonly #waiting: WaitingClient[] = [];
  #isCalling = false;
  /** Number of clients in the last call. */
  #calledCount = 0;
  readonly #gathering = new Waiters();

  constructor(
    private readonly callController: CallController,
    private readonly platform: Pick<Platform, 'timers' | 'tracer'>,
    /** Value of `zookeeper.kafka.chroot`. */
    private readonly kafkaChroot: string,
  ) {}

  /** Queues a client's writes. The client must wait for the result before it calls again. */
  write(client: WritingClient): Promise<WrittenZnodes> {
    return new Promise((done) => {
      this.#waiting.push({ client, done });
      if (!this.#isCalling) void this.#callWhileAnyWait();
      else if (this.#waiting.length >= this.#calledCount) this.#gathering.wake();
    });
  }

  async #callWhileAnyWait(): Promise<void> {
    this.#isCalling = true;
    // Yield once, so that later requests from the same socket read join the call.
    await Promise.resolve();
    while (this.#waiting.length > 0) {
      if (this.#waiting.length < this.#calledCount) await this.#gather();
      await this.#call();
    }
    this.#isCalling = false;
  }

  async #gather(): Promise<void> {
    await this.#gathering.wait(this.platform.timers, GATHER_MS_MAX);
    // Yield once, so that the last client's pipelined requests join the call.
    await sleep(this.platform.timers, 0);
  }

  async #call(): Promise<void> {
    const clients = this.#nextWrites();
    const called = this.#waiting.splice(0, clients.length);
    this.#calledCount = called.length;
    const timeoutMs = Math.max(...called.map(({ client }) => client.timeoutMs));
    const { tracer } = this.platform;
    const spans = tracer.isOn ? called.flatMap(({ client }) => client.spans()) : [];
    const trace = traceBatch(
      tracer,
      spans,
      clients.reduce((sum, { packets }) => sum + packets.length, 0),
    );
    const request = { clients, kafkaChroot: this.kafkaChroot };
    const response = await this.callController(writeZnodesRpc, request, timeoutMs, trace?.parent);
    trace?.end();
    const responded = response?.clients.length ?? 0;
    // Clients that did not fit go first in the next call. The first client of a call always fits.
    if (responded > 0) this.#waiting.unshift(...called.splice(responded));
    for (const [index, { done }] of called.entries()) done(outcomeOf(response, index, clients[index]?.packets.length));
  }

  #nextWrites(): readonly ClientWrites[] {
    const writes: ClientWrites[] = [];
    let { packets: packetsLeft, bytes: bytesLeft } = CALL_MAX;
    for (const { client } of this.#waiting) {
      if (packetsLeft <= 0 || bytesLeft <= 0) break;
      const packets = client.nextPackets(packetsLeft);
      writes.push({ session: client.session, identities: client.identities, packets });
      packetsLeft -= packets.length;
      bytesLeft -= packets.reduce((sum, { length }) => sum + length, 0);
    }
    return writes;
  }
}

/** Extracts the result for the client at `index`, which sent `packetCount` packets. */
function outcomeOf(
  response: WriteZnodesResponse | undefined,
  index: number,
  packetCount: number | undefined,
): WrittenZnodes {
  const reply = response?.clients[index];
  if (response === undefined || reply === undefined)
    return { ok: false, reason: 'no response from the active controller' };
  const { sessionState, packets: replies } = reply;
  if (sessionState !== 'live') return { ok: false, reason: `session ${sessionState}` };
  if (replies.length !== packetCount) return { ok: false, reason: 'controller response is missing replies' };
  return { ok: true, replies, zxid: response.zxid };
}
