import type { Socket } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import { KeyCounts } from '@milena/model';
import type { Handshake } from './handshake';

/**
 * Milliseconds between two handshakes of an address, and behind a connection that is closed instead. On the way to distrust they
 * grow with each that is unproven, so that the first of a flood do not fill the event loop.
 */
const APART_MS = { trusted: 4, perUnproven: 0.5, distrusted: 100, closed: 1 };
/** An address is distrusted while it has begun so many lately that have come to nothing yet. */
const UNPROVEN = { count: 30, withinMs: 5_000 };
/** What has waited longer at such an address is closed: its client may be gone, which is not seen while nothing is read. */
const WAIT_MS_MAX = 5_000;
/** A distrusted line that is too long to be served in that time anyway has so many pauses for one, unless somebody logs in. */
const FLOOD = { length: WAIT_MS_MAX / APART_MS.distrusted, pauses: 10 };

/** The connections of one address that wait for their handshakes. */
interface Line {
  readonly address: string | undefined;
  length: number;
  isFlood: boolean;
  /** Resolves when the next to come has its turn. */
  end: Promise<void>;
}

/** How time passes; specs have their own. */
interface PacingTime {
  readonly pause: (ms: number) => Promise<void>;
  readonly nowMs: () => number;
}
const systemTime: PacingTime = { pause: delay, nowMs: () => performance.now() };

/**
 * Begins the handshakes of one address one after the other. Each holds the event loop for milliseconds, and hundreds that
 * come at once would do so without a break. An address whose handshakes or logins fail or stall gets far fewer, but still some:
 * others may be behind it, too. Those that wait are connections, which their listener bounds.
 */
export function paced(handshake: Handshake, { pause, nowMs }: PacingTime = systemTime): Handshake {
  const lines = new Map<string | undefined, Line>();
  const unproven = new KeyCounts<string | undefined>();

  /** Counts a handshake against its address, until what it gives is called or the time is over. */
  function count(address: string | undefined): () => void {
    let isCounted = true;
    const forget = (): void => {
      if (isCounted) unproven.remove(address);
      isCounted = false;
    };
    unproven.add(address);
    setTimeout(forget, UNPROVEN.withinMs).unref();
    return () => {
      forget();
      const line = lines.get(address);
      if (line !== undefined) line.isFlood = false;
    };
  }

  /** Holds up the line behind a socket whose turn has come. */
  async function pauseBehind(socket: Socket, line: Line, cameMs: number): Promise<void> {
    // Its listener does not count it any more, so nothing would bound the line if it took time.
    if (socket.destroyed) return;
    const lately = unproven.of(line.address);
    if (!line.isFlood && lately < UNPROVEN.count)
      return pause(Math.max(APART_MS.trusted, lately * APART_MS.perUnproven));
    line.isFlood = line.length > FLOOD.length;
    if (nowMs() - cameMs > WAIT_MS_MAX) {
      socket.destroy();
      return pause(APART_MS.closed);
    }
    await pause(APART_MS.distrusted);
    for (let pauses = 1; pauses < FLOOD.pauses && line.isFlood; pauses += 1) await pause(APART_MS.distrusted);
  }

  function turnOf(socket: Socket): Promise<void> {
    const [address, cameMs] = [socket.remoteAddress, nowMs()];
    const line = lines.get(address) ?? { address, length: 0, isFlood: false, end: Promise.resolve() };
    const before = line.end;
    lines.set(address, line);
    line.length += 1;
    line.end = before.then(async () => {
      await pauseBehind(socket, line, cameMs);
      line.length -= 1;
      if (line.length === 0) lines.delete(address);
    });
    return before;
  }

  return async (socket, { isLoginAhead = false } = {}) => {
    const { remoteAddress } = socket.on('error', () => undefined);
    await turnOf(socket);
    if (socket.destroyed) return undefined;
    const prove = count(remoteAddress);
    const secured = await handshake(socket);
    if (secured !== undefined && !isLoginAhead) prove();
    return secured && { ...secured, onLogin: prove };
  };
}
