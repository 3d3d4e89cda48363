import { fuzzFraming } from '@milena/platform/testing';
import { FrameReader } from './frame-reader';
import { PREFACE } from './framing';

const BYTES_MAX = 1_000;

it('corrupt frames are either parsed or rejected', () =>
  fuzzFraming({
    preface: PREFACE,
    isAllowed: (length) => length <= BYTES_MAX,
    open(onFrame, onRejected) {
      const events = {
        onPreface() {},
        onFrame,
        onEnd: onRejected,
        onProtocolMismatch: onRejected,
        onTooLarge: onRejected,
      };
      const reader = new FrameReader(events, BYTES_MAX);
      return (chunk) => reader.push(chunk);
    },
  }));
