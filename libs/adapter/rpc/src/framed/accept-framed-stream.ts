import type { Socket } from 'node:net';
import { MalformedInput } from '@milena/bytes';
import type { ChannelStream, StreamHandlers } from '@milena/platform';
import { FrameReader, type FrameEvents } from './frame-reader';
import { FramedStream } from './framed-stream';
import { PREFACE } from './framing';

/** How long a connection may be silent before it has said what it is for. */
const SILENCE_MS_MAX = 30_000;

/** What a server does with its connections. */
export interface FramedService {
  readonly maxReceiveBytes: number;
  readonly maxQueuedBytes: number;
  /** Accepts a stream; undefined refuses it. */
  readonly accept: (method: string, stream: ChannelStream) => StreamHandlers | undefined;
  /** Takes a connection that is no framed stream, with all its bytes unread. */
  readonly otherwise: () => void;
}

/** Tells by its first byte whether a new connection is a framed stream, and serves it if so. */
export function acceptFramedStream(socket: Socket, service: FramedService): void {
  socket.setTimeout(SILENCE_MS_MAX, () => socket.destroy());
  socket.once('data', (first: Buffer) => {
    socket.pause().unshift(first);
    if (first[0] === PREFACE[0]) return serve(socket, service);
    socket.setTimeout(0);
    service.otherwise();
  });
}

function serve(socket: Socket, { accept, maxQueuedBytes, maxReceiveBytes }: FramedService): void {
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
