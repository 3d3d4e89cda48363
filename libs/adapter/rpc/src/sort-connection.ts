import type { Socket } from 'node:net';
import type { Handshake, TlsPeer } from '@milena/tls';
import { PREFACE } from './framed/framing';

/** How long a connection may be silent before it has said what it is for. */
const SILENCE_MS_MAX = 30_000;
/** The first byte of a ClientHello. */
const TLS_HANDSHAKE = 0x16;

/** What a server takes. */
export interface Sorting {
  /** Plain text when left out. */
  readonly handshake?: Handshake | undefined;
  /** Whether plain text is taken beside TLS. */
  readonly takesPlaintext?: boolean;
}

/** A connection, with all its bytes unread; its timeout is still set. */
export interface SortedConnection {
  readonly socket: Socket;
  readonly tls: TlsPeer | undefined;
  /** Else it is taken for HTTP/2. */
  readonly isFramed: boolean;
}

function onFirstByte(socket: Socket, take: (byte: number | undefined) => void): void {
  socket.setTimeout(SILENCE_MS_MAX, () => socket.destroy());
  socket.once('data', (first: Buffer) => {
    socket.pause().unshift(first);
    take(first[0]);
  });
}

/** Tells by first bytes what a new connection speaks; `serve` is not called for one that is refused, or ends before. */
export function sortConnection(
  plain: Socket,
  { handshake, takesPlaintext = false }: Sorting,
  serve: (sorted: SortedConnection) => void,
): void {
  onFirstByte(plain, (byte) => {
    if (handshake === undefined || (takesPlaintext && byte !== TLS_HANDSHAKE))
      return serve({ socket: plain, tls: undefined, isFramed: byte === PREFACE[0] });
    void handshake(plain.setTimeout(0)).then((secured) => {
      if (secured === undefined) return;
      const { socket, ...tls } = secured;
      onFirstByte(socket, (inner) => serve({ socket, tls, isFramed: inner === PREFACE[0] }));
    });
  });
}
