import type { Socket } from 'node:net';
import { MalformedInput } from '@milena/bytes';
import type { ChannelStream, StreamHandlers } from '@milena/platform';
import { FrameReader, type FrameEvents } from './frame-reader';
import { FramedStream } from './framed-stream';

/** What a server does with framed streams. */
export interface FramedService {
  readonly maxReceiveBytes: number;
  readonly maxQueuedBytes: number;
  /** Accepts a stream; undefined refuses it. */
  readonly accept: (method: string, stream: ChannelStream) => StreamHandlers | undefined;
}

/** Serves a connection that begins as a framed stream does. */
export function acceptFramedStream(socket: Socket, { accept, maxQueuedBytes, maxReceiveBytes }: FramedService): void {
  let accepted: StreamHandlers | undefined;
  const handlers: StreamHandlers = {
    onMessage(frame) {
      if (accepted !== undefined) return accepted.onMessage(Buffer.from(frame));
      socket.setTimeout(0);
      accepted = accept(Buffer.from(frame).toString('latin1'), stream);
      if (accepted === undefined) throw new MalformedInput('no such stream is served to this caller');
    },
    onClosed: (failure) => accepted?.onClosed(failure),
  };
  const stream = new FramedStream(socket, handlers, maxQueuedBytes);
  const events: FrameEvents = {
    onPreface() {},
    onFrame: (frame) => stream.receive(frame),
    onEnd: () => stream.close(),
    onStranger: () => stream.cancel(),
    onTooLarge: () => stream.cancel(),
  };
  const reader = new FrameReader(events, maxReceiveBytes);
  socket.on('data', (chunk: Buffer) => reader.push(chunk)).resume();
}
