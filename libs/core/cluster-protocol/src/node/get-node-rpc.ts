import { NodeGetNodeRequestSchema, NodeGetNodeResponseSchema } from '@milena/proto';
import { defineRpc } from '../old-rpc';
import { offsetFromWire } from '../wire-values';

/** The identity and the log level of a running node. */
export interface NodeInfo {
  readonly nodeId: number;
  /** The values of `process.roles`: `broker`, `controller`, `gateway` or `zookeeper`. */
  readonly roles: readonly string[];
  readonly version: string;
  /** Start time in milliseconds since the epoch. */
  readonly startTimeMs: number;
  readonly hostname: string;
  /** The current log level, in lower case. */
  readonly logLevel: string;
}

/** Returns the identity and the log level of a node. */
export const getNodeRpc = defineRpc(
  'node.v1.NodeService/GetNode',
  { schema: NodeGetNodeRequestSchema, toWire: (): object => ({}), fromWire: (): object => ({}) },
  {
    schema: NodeGetNodeResponseSchema,
    toWire: (node: NodeInfo) => ({ ...node, roles: [...node.roles], startTimeMs: BigInt(node.startTimeMs) }),
    fromWire: ({ nodeId, roles, version, startTimeMs, hostname, logLevel }): NodeInfo => ({
      nodeId,
      roles,
      version,
      hostname,
      logLevel,
      startTimeMs: offsetFromWire(startTimeMs),
    }),
  },
);
