import { MalformedInput } from '@milena/bytes';
import { failure } from '@milena/model';
import { fuzz, fuzzFraming } from '@milena/platform/testing';
import { decodeCallResponse, decodeCall, encodeCallResponse, encodeCall } from './call-messages';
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

it.each([
  ['calls', encodeCall(Buffer.from('request'), { callId: 'AAAAAAAAAAAAAAAAAAAAAQ' }), decodeCall],
  ['answers', encodeCallResponse(failure('NOT_CONTROLLER', 'ask another')), decodeCallResponse],
])('corrupt %s are either decoded or rejected', (_, sound, decode) =>
  fuzz(sound, (bytes) => {
    try {
      decode(bytes);
      return true;
    } catch (error) {
      if (!(error instanceof MalformedInput)) throw error;
      return false;
    }
  }),
);
