import { fuzz } from './fuzz';

/** A decoder, under test, of frames with a 4-byte length prefix. */
export interface FramingSubject {
  /** Bytes sent before the frames, which the fuzzer does not mutate. */
  readonly preface?: Buffer;
  readonly isAllowed: (length: number) => boolean;
  /**
   * Creates a decoder and returns the function that feeds it chunks. Chunks continue after `onRejected`, because a
   * destroyed socket still delivers what it has read.
   */
  readonly open: (onFrame: (frame: Buffer) => void, onRejected: () => void) => (chunk: Buffer) => void;
}

const VALID_FRAMES = `\0\0\0\x05first\0\0\0\x012\0\0\0\x30${'3'.repeat(0x30)}`;
const REJECTED = 'rejected';

/** Fuzzes a frame decoder: mutated frames, split into random chunks, must decode exactly as they do in one piece. */
export function fuzzFraming({ preface = Buffer.alloc(0), isAllowed, open }: FramingSubject): Promise<void> {
  return fuzz(VALID_FRAMES, (bytes, random) => {
    const seen: string[] = [];
    const push = open(
      (frame) => seen.push(frame.toString('hex')),
      () => seen.at(-1) === REJECTED || seen.push(REJECTED),
    );
    const stream = Buffer.concat([preface, bytes]);
    for (let at = 0; at < stream.length;) push(stream.subarray(at, (at += 1 + random.below(stream.length))));
    if (seen.join() !== framesIn(bytes, isAllowed).join()) throw new Error(`what came out is ${seen.join()}`);
    return seen.at(-1) !== REJECTED;
  });
}

function framesIn(bytes: Buffer, isAllowed: FramingSubject['isAllowed']): readonly string[] {
  const frames: string[] = [];
  for (let at = 0; at + 4 <= bytes.length;) {
    const length = bytes.readUInt32BE(at);
    if (!isAllowed(length)) return [...frames, REJECTED];
    at += 4 + length;
    if (at <= bytes.length) frames.push(bytes.toString('hex', at - length, at));
  }
  return frames;
}
