import { connect, isIP, type Socket } from 'node:net';
import { connect as connectSecurely, type ConnectionOptions } from 'node:tls';
import type { Endpoint } from '@milena/model';
import type { PacketConnection, PacketConnector, PacketHandlers } from '@milena/platform';
import { BadPacketLength, PacketAssembler } from './packet-assembler';
import { ReceiveBudget } from './receive-budget';
import { SocketOutput } from './socket-output';

/** Default packet size limit: enough for a getChildren response with a few million names. */
const PACKET_BYTES_MAX = 64 * 1024 * 1024;

interface OpeningSocket {
  readonly socket: Socket;
  /** Socket event that signals that the connection is ready to send. */
  readonly opened: 'connect' | 'secureConnect';
}

/** TLS settings of a client. Certificates and keys are in PEM format. */
export interface ConnectorTls {
  /** CA certificates that verify the server's certificate. Default: the CAs built into Node.js. */
  readonly trusted?: Buffer;
  /** The client's private key and certificate chain, for mTLS. */
  readonly own?: Buffer;
  /** Password of the private key. */
  readonly password?: string;
  /** Whether to verify the server's hostname against its certificate. */
  readonly checksHost: boolean;
}

export interface PacketConnectorOptions {
  /** Largest packet accepted from a server (the client's `jute.maxbuffer`). Default: 64 MiB. */
  readonly packetBytesMax?: number;
  /**
   * Limit on the packets of all connections together, for servers that are not trusted. A connection counts with its
   * last packet and the one that it is receiving, so this must be at least twice `packetBytesMax`. Default: no limit.
   */
  readonly totalBytesMax?: number;
  /** Enables TLS: fixed settings, or a function that returns the options of `tls.connect` for a host. */
  readonly tls?: ConnectorTls | ((host: string) => ConnectionOptions) | undefined;
}

/** Creates a connector that opens TCP or TLS connections. */
export function createPacketConnector({
  packetBytesMax = PACKET_BYTES_MAX,
  totalBytesMax = Infinity,
  tls,
}: PacketConnectorOptions = {}): PacketConnector {
  const budget = new ReceiveBudget(totalBytesMax);
  return {
    connect(server, handlers) {
      try {
        return carryPackets(openSocket(server, tls), handlers, packetBytesMax, budget);
      } catch (error) {
        // Node.js throws for an invalid port, key or certificate, and a server's metadata may name any port.
        setImmediate(() => handlers.onClosed(error instanceof Error ? error.message : String(error)));
        return { send() {}, close() {} };
      }
    },
  };
}

function openSocket({ host, port }: Endpoint, tls: PacketConnectorOptions['tls']): OpeningSocket {
  const to = { host, port, noDelay: true, keepAlive: true };
  if (tls === undefined) return { socket: connect(to), opened: 'connect' };
  if (typeof tls === 'function')
    return { socket: connectSecurely({ ...tls(host), ...to }).setNoDelay(), opened: 'secureConnect' };
  const { trusted: ca, own, password: passphrase, checksHost } = tls;
  const socket = connectSecurely({
    ...to,
    // Hosted clusters route connections by the server name (SNI).
    ...(isIP(host) === 0 ? { servername: host } : {}),
    // As in Java, every certificate in a truststore is trusted, even if it is not a root CA.
    ...(ca === undefined ? {} : { ca, allowPartialTrustChain: true }),
    ...(own === undefined ? {} : { key: own, cert: own }),
    ...(passphrase === undefined ? {} : { passphrase }),
    ...(checksHost ? {} : { checkServerIdentity: () => undefined }),
  });
  return { socket: socket.setNoDelay(), opened: 'secureConnect' };
}

function carryPackets(
  { socket, opened }: OpeningSocket,
  handlers: PacketHandlers,
  packetBytesMax: number,
  budget: ReceiveBudget,
): PacketConnection {
  const output = new SocketOutput(socket, () => undefined);
  // A client has few connections, and growing the buffer would copy every large Fetch response twice.
  const assembler = new PacketAssembler(packetBytesMax, packetBytesMax);
  let reason = 'closed';
  let last = 0;
  const onPacket = (packet: Buffer): boolean => {
    last = packet.length;
    handlers.onPacket(packet);
    return !socket.destroyed;
  };
  socket.on(opened, () => handlers.onOpen());
  socket.on('data', (chunk) => {
    try {
      if (!socket.destroyed) assembler.push(chunk, onPacket);
    } catch (error) {
      if (!(error instanceof BadPacketLength)) throw error;
      socket.destroy(error);
    }
    if (!socket.destroyed) budget.update(socket, { last, next: assembler.pendingLength });
  });
  // If the hostname resolves to several addresses, the error has a code but no message.
  socket.on('error', ({ message, code = '' }: NodeJS.ErrnoException) => (reason = message || code));
  socket.on('close', () => {
    budget.release(socket);
    handlers.onClosed(reason);
  });
  return { send: (packet) => output.send(packet), close: () => void socket.destroy() };
}
