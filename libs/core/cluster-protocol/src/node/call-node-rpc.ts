import { CallNodeRequestSchema, CallNodeResponseSchema } from '@milena/proto';
import { defineRpc } from '../old-rpc';

/** One call of a method of `milena.node.v1.NodeService`, with its encoded request. */
export interface NodeCall {
  readonly nodeId: number;
  readonly method: string;
  readonly request: Uint8Array;
}

function callNodeRpc(service: string) {
  return defineRpc(
    `${service}/CallNode`,
    {
      schema: CallNodeRequestSchema,
      toWire: (call: NodeCall) => call,
      fromWire: ({ nodeId, method, request }): NodeCall => ({ nodeId, method, request }),
    },
    {
      schema: CallNodeResponseSchema,
      toWire: (response: Uint8Array) => ({ response }),
      fromWire: ({ response }): Uint8Array => response,
    },
  );
}

/** Carries a call of the node service to a broker. The response is the method's encoded response. */
export const callBrokerNodeRpc = callNodeRpc('broker.v1.BrokerNodeService');

/** Carries a call of the node service to a controller or to a node that is attached to it. */
export const relayNodeCallRpc = callNodeRpc('controller.v1.NodeRelayService');
