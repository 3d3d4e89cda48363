import { MalformedInput } from '@milena/bytes';
import { parseLogLevel, type LogLevel } from '@milena/model';
import { NodeSetLogLevelRequestSchema, NodeSetLogLevelResponseSchema } from '@milena/proto';
import { defineRpc } from '../old-rpc';

interface SetLogLevelRequest {
  readonly logLevel: LogLevel;
  readonly principal: string;
}

/** Changes the log level of a node until it restarts, and returns the previous level. */
export const setLogLevelRpc = defineRpc(
  'node.v1.NodeService/SetLogLevel',
  {
    schema: NodeSetLogLevelRequestSchema,
    toWire: (request: SetLogLevelRequest) => request,
    fromWire: (message): SetLogLevelRequest => {
      const logLevel = parseLogLevel(message.logLevel);
      if (logLevel === undefined) throw new MalformedInput('unknown log level');
      return { logLevel, principal: message.principal };
    },
  },
  {
    schema: NodeSetLogLevelResponseSchema,
    toWire: (previousLogLevel: string) => ({ previousLogLevel }),
    fromWire: ({ previousLogLevel }) => previousLogLevel,
  },
);
