import { nodeRelayRpcs, type Plain } from '@milena/cluster-protocol';
import { failure, success, type Result } from '@milena/model';
import type { ChannelStream, ServiceHost, StreamHandlers, Timers } from '@milena/platform';
import type { CallNodeRequest, CallNodeResponse } from '@milena/proto/node/call_node';
import { AttachedStream } from './attached-stream';
import type { LocalNode } from './local-node';

const ATTACHED_MAX = 1_000;

export interface NodeRelayOptions {
  readonly node: LocalNode;
  readonly timers: Timers;
  /** The controller listener, before it starts. */
  readonly host: ServiceHost;
}

/** Serves the node service on a controller, for the controller itself and for the gateways and shims attached to it. */
export class NodeRelay {
  readonly #streams = new Set<AttachedStream>();

  constructor(private readonly options: NodeRelayOptions) {
    const { host } = options;
    host.stream(nodeRelayRpcs.attachNode.method, (stream) => this.#accept(stream));
    host.unary(nodeRelayRpcs.listAttachedNodes.method, () => {
      const nodes = [...this.#streams].flatMap(({ node }) => node ?? []);
      return Promise.resolve(success(nodeRelayRpcs.listAttachedNodes.encodeResponse({ nodes })));
    });
    host.unary(nodeRelayRpcs.callNode.method, async (bytes) => {
      const response = await this.#call(nodeRelayRpcs.callNode.decodeRequest(bytes));
      return response.ok ? success(nodeRelayRpcs.callNode.encodeResponse(response.value)) : response;
    });
  }

  /** Closes every stream, so that the nodes attach to another controller. */
  stop(): void {
    for (const attached of this.#streams) attached.stream.cancel();
  }

  async #call(call: Plain<CallNodeRequest>): Promise<Result<Plain<CallNodeResponse>>> {
    const { node: own } = this.options;
    if (call.nodeId === own.identity.nodeId) return own.call(call);
    // The older stream of a node that has attached again is dead, but may not have been closed yet.
    const attached = [...this.#streams].reverse().find(({ node }) => node?.nodeId === call.nodeId);
    if (attached !== undefined) return attached.call(call);
    return failure('RESOURCE_NOT_FOUND', `node ${call.nodeId} is not attached to controller ${own.identity.nodeId}`);
  }

  #accept(stream: ChannelStream): StreamHandlers {
    const attached = new AttachedStream(stream, this.options.timers);
    if (this.#streams.size < ATTACHED_MAX) this.#streams.add(attached);
    else stream.cancel();
    return {
      onMessage: (bytes) => attached.receive(bytes),
      onClosed: () => {
        this.#streams.delete(attached);
        attached.close();
      },
    };
  }
}
