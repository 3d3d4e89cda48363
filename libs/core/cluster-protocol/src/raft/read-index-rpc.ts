import { MalformedInput } from '@milena/bytes';
import { RaftService } from '@milena/proto/raft/raft';
import type { ReadIndexRequest, ReadIndexResponse } from '@milena/raft';
import { defineRaftRpc } from './define-raft-rpc';
import { offsetFromWire } from '../wire-values';
import {
  clusterIdFromWire,
  responseHeaderFromWire,
  responseHeaderToWire,
  optionalOffsetToWire,
} from './raft-wire-values';

/**
 * ReadIndex: returns the offset up to which a linearizable read must apply the log (Raft dissertation, section 6.4).
 */
export const readIndexRpc = defineRaftRpc(
  RaftService.method.readIndex,
  {
    toWire: (request: ReadIndexRequest) => ({
      clusterId: request.clusterId ?? '',
      timeoutMs: request.timeoutMs,
    }),
    fromWire(message): ReadIndexRequest {
      if (message.timeoutMs < 0) throw new MalformedInput(`invalid timeout of ${message.timeoutMs} ms`);
      return { type: 'readIndex', ...clusterIdFromWire(message.clusterId), timeoutMs: message.timeoutMs };
    },
  },
  {
    toWire: (response: ReadIndexResponse) => ({
      ...responseHeaderToWire(response),
      readIndex: optionalOffsetToWire(response.readIndex),
    }),
    fromWire: (message): ReadIndexResponse => ({
      type: 'readIndex',
      ...responseHeaderFromWire(message),
      ...(message.readIndex === -1n ? {} : { readIndex: offsetFromWire(message.readIndex) }),
    }),
  },
);
