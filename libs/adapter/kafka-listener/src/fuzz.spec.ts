import { fuzzFraming } from '@milena/platform/testing';
import { BadFrameSize, FrameAssembler } from './frame-assembler';
import { FrameBufferPool } from './frame-buffer-pool';

const BYTES_MAX = 1_000;

it('corrupt requests are either framed or rejected', () =>
  fuzzFraming({
    isAllowed: (length) => length > 0 && length <= BYTES_MAX,
    open(onFrame, onRejected) {
      const assembler = new FrameAssembler(new FrameBufferPool(), BYTES_MAX);
      return (chunk) => {
        try {
          assembler.push(chunk, ({ bytes }) => (onFrame(bytes), true));
        } catch (error) {
          if (!(error instanceof BadFrameSize)) throw error;
          onRejected();
        }
      };
    },
  }));
