import { MalformedInput } from '@milena/bytes';
import type { Result } from '@milena/model';
import {
  AttachNodeRequestSchema,
  AttachNodeResponseSchema,
  ListAttachedNodesRequestSchema,
  ListAttachedNodesResponseSchema,
} from '@milena/proto';
import { outcomeFromWire, outcomeToWire } from '../controller/wire-outcome';
import { defineRpc } from '../old-rpc';
import { naturalFromWire } from '../wire-values';

/** Limit on the joined roles of a node, because a controller retains them. */
const ROLES_CHARACTERS_MAX = 256;

/** The id of a node and its `process.roles`. */
export interface NodeRoles {
  readonly nodeId: number;
  readonly roles: readonly string[];
}

type FromAttachedNode = { readonly node: NodeRoles } | { readonly callId: number; readonly result: Result<Uint8Array> };

interface RelayedCall {
  readonly callId: number;
  readonly method: string;
  readonly request: Uint8Array;
}

const nodeToWire = ({ nodeId, roles }: NodeRoles) => ({ nodeId, roles: [...roles] });

function nodeFromWire({ nodeId, roles }: NodeRoles): NodeRoles {
  if (roles.join().length > ROLES_CHARACTERS_MAX) throw new MalformedInput('too many roles');
  return { nodeId: naturalFromWire(nodeId, 'node id'), roles };
}

/** The stream on which a gateway or shim sends its identity, receives calls from a controller and sends their results. */
export const attachNodeRpc = defineRpc(
  'controller.v1.NodeRelayService/AttachNode',
  {
    schema: AttachNodeRequestSchema,
    toWire: (sent: FromAttachedNode) =>
      'node' in sent
        ? { node: nodeToWire(sent.node) }
        : {
            callId: sent.callId,
            ...outcomeToWire(sent.result),
            ...(sent.result.ok && { response: sent.result.value }),
          },
    fromWire: (message): FromAttachedNode =>
      message.node === undefined
        ? { callId: message.callId, result: outcomeFromWire(message, () => message.response) }
        : { node: nodeFromWire(message.node) },
  },
  {
    schema: AttachNodeResponseSchema,
    toWire: (call: RelayedCall) => call,
    fromWire: ({ callId, method, request }): RelayedCall => ({ callId, method, request }),
  },
);

/** Lists the gateways and shims that are attached to a controller. */
export const listAttachedNodesRpc = defineRpc(
  'controller.v1.NodeRelayService/ListAttachedNodes',
  { schema: ListAttachedNodesRequestSchema, toWire: (): object => ({}), fromWire: (): object => ({}) },
  {
    schema: ListAttachedNodesResponseSchema,
    toWire: (nodes: readonly NodeRoles[]) => ({ nodes: nodes.map(nodeToWire) }),
    fromWire: ({ nodes }): readonly NodeRoles[] => nodes.map(nodeFromWire),
  },
);
