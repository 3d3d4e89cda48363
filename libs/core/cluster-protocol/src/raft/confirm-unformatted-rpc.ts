import type { Uuid } from '@milena/model';
import { ConfirmUnformattedRequestSchema, ConfirmUnformattedResponseSchema } from '@milena/proto';
import { defineRpc } from '../rpc';
import { naturalFromWire, uuidFromWire } from '../wire-values';

/** A controller whose log directories are empty, and which agrees to the founding of a new cluster. */
export interface UnformattedController {
  readonly nodeId: number;
  /** Random id generated at each start of the process. */
  readonly incarnationId: Uuid;
  /** The controller's `controller.quorum.bootstrap.servers`, each as `host:port`. */
  readonly bootstrapServers: readonly string[];
}

/** ConfirmUnformatted: served only by a controller that waits to be formatted (`controller.quorum.auto.bootstrap`). */
export const confirmUnformattedRpc = defineRpc(
  'raft.v1.RaftService/ConfirmUnformatted',
  { schema: ConfirmUnformattedRequestSchema, toWire: () => ({}), fromWire: (): null => null },
  {
    schema: ConfirmUnformattedResponseSchema,
    toWire: (response: UnformattedController) => ({ ...response, bootstrapServers: [...response.bootstrapServers] }),
    fromWire: (message): UnformattedController => ({
      nodeId: naturalFromWire(message.nodeId, 'node id'),
      incarnationId: uuidFromWire(message.incarnationId),
      bootstrapServers: message.bootstrapServers,
    }),
  },
);
