import { materializeBytes, type LazyBytes } from '@milena/bytes';

/** An encoded message without its size prefix, as pieces to send in order, so that large record data is not copied. */
export type Frame = readonly (Buffer | LazyBytes)[];

/** Concatenates the pieces of a frame into one buffer. */
export function joinFrame(frame: Frame): Buffer {
  const [first] = frame;
  return frame.length === 1 && first !== undefined
    ? materializeBytes(first)
    : Buffer.concat(frame.map(materializeBytes));
}
