import { connect, Socket, type OnReadOpts } from 'node:net';
import type { Endpoint } from '@milena/model';
import type { ChannelStream, StreamHandlers } from '@milena/platform';
import { connectSecurely, type ClientTls } from '../client-credentials';
import type { ClientStreamSettings } from '../client-stream';
import { FrameReader, type FrameEvents } from './frame-reader';
import { FramedStream } from './framed-stream';
import type { GrpcOnlyPeers } from './grpc-only-peers';

/** Whom to call, and within which limits. */
export interface FramedCall extends ClientStreamSettings {
  readonly endpoint: Endpoint;
  readonly tls: ClientTls | undefined;
  readonly method: string;
  readonly maxReceiveBytes: number;
  /** Told of a server that knows gRPC only, as an older one or a proxy does; the stream ends with `reset`. */
  readonly grpcOnly: GrpcOnlyPeers;
}

function connectTo({ endpoint, method, tls }: FramedCall, onread: OnReadOpts): Socket {
  try {
    const to = { host: endpoint.host, port: endpoint.port, onread };
    return tls === undefined ? connect(to) : connectSecurely({ endpoint, method }, tls, to);
  } catch (error) {
    // The endpoint comes from a peer, and Node throws on one that cannot be.
    return new Socket().destroy(error as Error);
  }
}

/** The caller's end of a framed stream. Messages are handed on where the system has put them. */
export function openFramedStream(call: FramedCall, handlers: StreamHandlers): ChannelStream {
  const { method, connectTimeoutMs, requests } = call;
  const events: FrameEvents = {
    onPreface: () => clearTimeout(late),
    onFrame: (message) => stream.receive(message),
    onEnd() {
      stream.close();
      stream.end();
      socket.destroySoon();
    },
    onStranger() {
      call.grpcOnly.add(call.endpoint);
      stream.fail({ reason: 'reset', message: 'the server knows no framed streams' });
    },
    onTooLarge: (bytes) => stream.fail({ reason: 'cancelled', message: `a message of ${bytes} bytes is too large` }),
  };
  const reader = new FrameReader(events, call.maxReceiveBytes);
  const onread = {
    buffer: () => reader.room(),
    callback(count: number) {
      reader.filled(count);
      return true;
    },
  };
  const socket = connectTo(call, onread);
  const stream = new FramedStream(socket, handlers, call.maxQueuedBytes);
  const message = `no connection within ${connectTimeoutMs} ms`;
  const late = setTimeout(() => stream.fail({ reason: 'timeout', message }), connectTimeoutMs);
  socket.on('close', () => clearTimeout(late));
  stream.send(Buffer.from(method));
  return {
    send(request) {
      requests.add(1);
      stream.send(request);
    },
    end: () => stream.end(),
    cancel: () => stream.cancel(),
  };
}
