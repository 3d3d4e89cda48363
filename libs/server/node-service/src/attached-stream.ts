import { nodeRelayRpcs, outcomeFromWire, type Plain } from '@milena/cluster-protocol';
import { failure, type Result } from '@milena/model';
import type { ChannelStream, Timers } from '@milena/platform';
import type { AttachedNode } from '@milena/proto/controller/node_relay';
import type { CallNodeRequest, CallNodeResponse } from '@milena/proto/node/call_node';

/** Shorter than the gateway's timeout, so that its error blames the node and not the controller. */
const TIMEOUT_MS = 2_500;
const IN_FLIGHT_MAX = 16;

/** The controller's end of the stream of one attached node. It matches the node's results to the calls. */
export class AttachedStream {
  /** The node's identity; undefined until its first message. */
  node: Plain<AttachedNode> | undefined;
  readonly #inFlight = new Map<number, (result: Result<Plain<CallNodeResponse>>) => void>();
  #lastCallId = 0;

  constructor(
    readonly stream: ChannelStream,
    private readonly timers: Timers,
  ) {}

  call({ nodeId, method, request }: Plain<CallNodeRequest>): Promise<Result<Plain<CallNodeResponse>>> {
    if (this.#inFlight.size >= IN_FLIGHT_MAX) {
      const message = `node ${nodeId} already has ${IN_FLIGHT_MAX} calls in flight; retry later`;
      return Promise.resolve(failure('THROTTLING_QUOTA_EXCEEDED', message));
    }
    const callId = (this.#lastCallId = (this.#lastCallId + 1) >>> 0);
    return new Promise((resolve) => {
      const complete = (result: Result<Plain<CallNodeResponse>>): void => {
        timer.cancel();
        this.#inFlight.delete(callId);
        resolve(result);
      };
      const timer = this.timers.after(TIMEOUT_MS, () =>
        complete(failure('REQUEST_TIMED_OUT', `node ${nodeId} did not respond in time`)),
      );
      this.#inFlight.set(callId, complete);
      this.stream.send(nodeRelayRpcs.attachNode.encodeResponse({ callId, method, request }));
    });
  }

  /** Handles a message from the node. Throws MalformedInput, which ends the stream, if the message is invalid. */
  receive(bytes: Uint8Array): void {
    const message = nodeRelayRpcs.attachNode.decodeRequest(bytes);
    if (message.node !== undefined) this.node ??= message.node;
    else this.#inFlight.get(message.callId)?.(outcomeFromWire(message, () => ({ response: message.response })));
  }

  close(): void {
    this.stream.end();
    const lost = failure('REQUEST_TIMED_OUT', `node ${this.node?.nodeId} disconnected before it responded`);
    for (const complete of this.#inFlight.values()) complete(lost);
  }
}
