import type { Result } from '@milena/model';
import { ControllerService } from '@milena/proto/controller/controller';
import { defineRpc } from '../rpc';
import { outcomeFromWire, outcomeToWire } from './wire-outcome';

/** One WriteZnodes call on a stream. `callId` and `traceparent` are empty for none, and are not validated. */
interface StreamedCall {
  /** An encoded WriteZnodes request. */
  readonly request: Uint8Array;
  readonly callId: string;
  readonly traceparent: string;
}

/** Carries WriteZnodes calls, one at a time, on a stream. A successful response is an encoded WriteZnodes response. */
export const streamZnodeWritesRpc = defineRpc(
  ControllerService.method.streamZnodeWrites,
  {
    toWire: (call: StreamedCall) => call,
    fromWire: ({ request, callId, traceparent }): StreamedCall => ({ request, callId, traceparent }),
  },
  {
    toWire: (result: Result<Uint8Array>) => ({
      ...outcomeToWire(result),
      ...(result.ok && { response: result.value }),
    }),
    fromWire: (message): Result<Uint8Array> => outcomeFromWire(message, () => message.response),
  },
);
