import { connect, Socket, type OnReadOpts } from 'node:net';
import type { Endpoint } from '@milena/model';
import type { ChannelStream, StreamHandlers } from '@milena/platform';
import { connectSecurely, type ClientTls } from '../client-credentials';
import type { ClientStreamSettings } from '../client-stream';
import { startResponseTimeout } from '../response-timeout';
import { FrameReader, type FrameEvents } from './frame-reader';
import { FramedStream } from './framed-stream';
import type { GrpcOnlyPeers } from './grpc-only-peers';

/** The server, method and limits of an outgoing framed stream. */
export interface FramedCall extends ClientStreamSettings {
  readonly endpoint: Endpoint;
  readonly tls: ClientTls | undefined;
  readonly method: string;
  readonly maxReceiveBytes: number;
  /** Records a server that supports only gRPC, such as a proxy. The stream then fails with `reset`. */
  readonly grpcOnly: GrpcOnlyPeers;
}

function connectTo({ endpoint, method, tls }: FramedCall, onread: OnReadOpts): Socket {
  try {
    const to = { host: endpoint.host, port: endpoint.port, onread };
    return tls === undefined ? connect(to) : connectSecurely({ endpoint, method }, tls, to);
  } catch (error) {
    // The endpoint comes from a peer, and Node throws if it is malformed.
    return new Socket().destroy(error as Error);
  }
}

/**
 * Opens the client side of a framed stream. Received messages are delivered without copying, as views of the read
 * buffer.
 */
export function openFramedStream(call: FramedCall, handlers: StreamHandlers): ChannelStream {
  const { method, connectTimeoutMs, requests } = call;
  const events: FrameEvents = {
    onPreface: () => cancelTimeout(),
    onFrame: (message) => stream.receive(message),
    onEnd() {
      stream.close();
      stream.end();
      socket.destroySoon();
    },
    onProtocolMismatch() {
      call.grpcOnly.add(call.endpoint);
      stream.fail({ reason: 'reset', message: 'the server does not support framed streams' });
    },
    onTooLarge: (bytes) => stream.fail({ reason: 'cancelled', message: `a message of ${bytes} bytes is too large` }),
  };
  const reader = new FrameReader(events, call.maxReceiveBytes);
  const onread = {
    buffer: () => reader.writableBuffer(),
    callback(count: number) {
      reader.filled(count);
      return true;
    },
  };
  const socket = connectTo(call, onread);
  const stream = new FramedStream(socket, handlers, call.maxQueuedBytes);
  const message = `failed to connect within ${connectTimeoutMs} ms`;
  const cancelTimeout = startResponseTimeout(connectTimeoutMs, call.pauseGrace, () =>
    stream.fail({ reason: 'timeout', message }),
  );
  socket.on('close', cancelTimeout);
  stream.send(Buffer.from(method));
  return {
    send(request) {
      requests.add(1);
      stream.send(request);
    },
    isFramed: true,
    end: () => stream.end(),
    cancel: () => stream.cancel(),
    lend: undefined,
    sendParts: undefined,
  };
}
