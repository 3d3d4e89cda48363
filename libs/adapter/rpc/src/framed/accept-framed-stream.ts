import type { Socket } from 'node:net';
import { MalformedInput } from '@milena/bytes';
import type { ChannelStream, StreamHandlers } from '@milena/platform';
import { FrameReader, type FrameEvents } from './frame-reader';
import { FramedStream } from './framed-stream';

/** The limits and the acceptor with which a server serves framed streams. */
export interface FramedService {
  readonly maxReceiveBytes: number;
  readonly maxQueuedBytes: number;
  /** Returns the handlers of a new stream, or undefined to reject it. */
  readonly accept: (method: string, stream: ChannelStream) => StreamHandlers | undefined;
}

/** Serves a connection whose first byte is that of the framed stream preface. */
export function acceptFramedStream(socket: Socket, { accept, maxQueuedBytes, maxReceiveBytes }: FramedService): void {
  let accepted: StreamHandlers | undefined;
  const handlers: StreamHandlers = {
    onMessage(frame) {
      if (accepted !== undefined) return accepted.onMessage(Buffer.from(frame));
      socket.setTimeout(0);
      accepted = accept(Buffer.from(frame).toString('latin1'), stream);
      if (accepted === undefined) throw new MalformedInput('unknown method, or the caller is not authorized for it');
    },
    onClosed: (failure) => accepted?.onClosed(failure),
  };
  const stream = new FramedStream(socket, handlers, maxQueuedBytes);
  const events: FrameEvents = {
    onPreface() {},
    onFrame: (frame) => stream.receive(frame),
    onEnd: () => stream.close(),
    onProtocolMismatch: () => stream.cancel(),
    onTooLarge: () => stream.cancel(),
  };
  const reader = new FrameReader(events, maxReceiveBytes);
  socket.on('data', (chunk: Buffer) => reader.push(chunk)).resume();
}
