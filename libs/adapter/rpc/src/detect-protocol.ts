import type { Socket } from 'node:net';
import type { Handshake, TlsConnection } from '@milena/tls';
import { PREFACE } from './framed/framing';

/** How long a new connection may take to send the first byte, which identifies its protocol. */
const FIRST_BYTE_TIMEOUT_MS = 30_000;
/** The first byte of a ClientHello. */
const TLS_HANDSHAKE = 0x16;
/** The first byte of HTTP/2's connection preface, `PRI * HTTP/2.0`. */
const HTTP2_PREFACE = 0x50;

/** Whether a server accepts TLS, plaintext or both. */
export interface ServerTlsMode {
  /** The TLS handshake. Without it, the server uses plaintext. */
  readonly handshake: Handshake | undefined;
  /** Whether the server accepts plaintext connections in addition to TLS. */
  readonly takesPlaintext?: boolean;
}

/** A connection whose protocol has been detected. None of its bytes has been consumed, and its timeout is still set. */
export interface DetectedConnection {
  readonly socket: Socket;
  /** The result of the TLS handshake; undefined for a plaintext connection. */
  readonly secured: TlsConnection | undefined;
  readonly protocol: 'http2' | 'framed' | 'other';
}

function onFirstByte(socket: Socket, take: (byte: number | undefined) => void): void {
  socket.setTimeout(FIRST_BYTE_TIMEOUT_MS, () => socket.destroy());
  socket.once('data', (first: Buffer) => {
    socket.pause().unshift(first);
    take(first[0]);
  });
}

/** A Kafka request begins with its size. The first byte of either preface would make that size more than 1 GiB. */
function protocolOf(firstByte: number | undefined): DetectedConnection['protocol'] {
  if (firstByte === PREFACE[0]) return 'framed';
  return firstByte === HTTP2_PREFACE ? 'http2' : 'other';
}

/**
 * Detects the protocol of a new connection from its first byte, after the TLS handshake if there is one. `serve` is not called
 * for a connection that fails the handshake or ends before. `isOtherPlaintext` exempts the protocol `other` from TLS.
 */
export function detectProtocol(
  plain: Socket,
  { handshake, takesPlaintext = false, isOtherPlaintext }: ServerTlsMode & { readonly isOtherPlaintext: boolean },
  serve: (sorted: DetectedConnection) => void,
): void {
  onFirstByte(plain, (byte) => {
    const protocol = protocolOf(byte);
    const allowsPlaintext = protocol === 'other' ? isOtherPlaintext : takesPlaintext;
    if (handshake === undefined || (allowsPlaintext && byte !== TLS_HANDSHAKE))
      return serve({ socket: plain, secured: undefined, protocol });
    void handshake(plain.setTimeout(0)).then((secured) => {
      if (secured === undefined) return;
      const { socket } = secured;
      onFirstByte(socket, (inner) => serve({ socket, secured, protocol: protocolOf(inner) }));
    });
  });
}
