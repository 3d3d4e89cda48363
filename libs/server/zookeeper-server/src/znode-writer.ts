import { writeZnodesRpc } from '@milena/cluster-protocol';
import type { Timers } from '@milena/platform';
import type { ClientWrites, WriteZnodesResponse } from '@milena/zookeeper';
import type { CallController } from './call-controller';

/** What one call takes along; beyond it clients wait for the next. */
const CALL_MAX = { packets: 128, bytes: 1024 * 1024 };

/** How long a call waits for as many clients as the one before had, who mostly write again once they are answered. */
const GATHER_MS_MAX = 3;

/** A client that has something to write. */
export interface WritingClient extends Omit<ClientWrites, 'packets'> {
  readonly timeoutMs: number;
  /** Packets to be carried out in order, at least one; asked when they leave, so that those that came meanwhile go along. */
  nextPackets(countMax: number): readonly Buffer[];
}

/** The replies, one for each packet, for when the tree has `zxid`; or why the connection cannot go on. */
export type WrittenZnodes =
  | { readonly ok: true; readonly replies: readonly Buffer[]; readonly zxid: number }
  | { readonly ok: false; readonly reason: string };

interface WaitingClient {
  readonly client: WritingClient;
  readonly done: (written: WrittenZnodes) => void;
}

/**
 * Has the active controller carry out what the clients of a server write: one call at a time for all of them, which takes along
 * what came during the one before, because a call costs controllers far more than the writes in it. Where nobody answers it is
 * not known whether they were carried out, which a client takes from a connection that ends.
 */
export class ZnodeWriter {
  readonly #waiting: WaitingClient[] = [];
  #isCalling = false;
  /** Clients of the last call. */
  #calledCount = 0;
  #onGathered: (() => void) | undefined;

  constructor(
    private readonly callController: CallController,
    private readonly timers: Timers,
    /** `zookeeper.kafka.chroot` */
    private readonly kafkaChroot: string,
  ) {}

  /** Writes for a client, which asks again only when it has the outcome. */
  write(client: WritingClient): Promise<WrittenZnodes> {
    return new Promise((done) => {
      this.#waiting.push({ client, done });
      if (!this.#isCalling) void this.#callWhileAnyWait();
      else if (this.#waiting.length >= this.#calledCount) this.#onGathered?.();
    });
  }

  async #callWhileAnyWait(): Promise<void> {
    this.#isCalling = true;
    // What stands behind it in the same chunk of the connection goes along.
    await Promise.resolve();
    while (this.#waiting.length > 0) {
      if (this.#waiting.length < this.#calledCount) await this.#gather();
      await this.#call();
    }
    this.#isCalling = false;
  }

  async #gather(): Promise<void> {
    await new Promise<void>((resolve) => {
      const timer = this.timers.after(GATHER_MS_MAX, resolve);
      this.#onGathered = () => {
        timer.cancel();
        resolve();
      };
    });
    this.#onGathered = undefined;
    // What the last of them has written behind its first request comes in the same moment.
    await new Promise<void>((resolve) => this.timers.after(0, resolve));
  }

  async #call(): Promise<void> {
    const clients = this.#nextWrites();
    const called = this.#waiting.splice(0, clients.length);
    this.#calledCount = called.length;
    const timeoutMs = Math.max(...called.map(({ client }) => client.timeoutMs));
    const response = await this.callController(writeZnodesRpc, { clients, kafkaChroot: this.kafkaChroot }, timeoutMs);
    const answered = response?.clients.length ?? 0;
    // Those at the end that found no room go first in the next call; the first of a call always has room.
    if (answered > 0) this.#waiting.unshift(...called.splice(answered));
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

/** What a response says to the client at `index`, which sent so many packets. */
function outcomeOf(
  response: WriteZnodesResponse | undefined,
  index: number,
  packetCount: number | undefined,
): WrittenZnodes {
  const answer = response?.clients[index];
  if (response === undefined || answer === undefined) return { ok: false, reason: 'no controller answered' };
  const { sessionState, packets: replies } = answer;
  if (sessionState !== 'live') return { ok: false, reason: `its session is ${sessionState}` };
  if (replies.length !== packetCount) return { ok: false, reason: 'not every write was answered' };
  return { ok: true, replies, zxid: response.zxid };
}
