import type { Uuid } from '@milena/model';
import { RaftService } from '@milena/proto/raft/raft';
import { defineRpc } from '../rpc';
import { naturalFromWire, uuidFromWire } from '../wire-values';

/** A controller whose log directories are empty, and which takes part in the founding of a new cluster. */
export interface UnformattedController {
  readonly nodeId: number;
  /** Random id generated at each start of the process. */
  readonly incarnationId: Uuid;
  /** The controller's `controller.quorum.bootstrap.servers`, each as `host:port`. */
  readonly bootstrapServers: readonly string[];
  /** Why no cluster may be founded now; undefined if the controller agrees. */
  readonly objection: string | undefined;
}

/** The caller of ConfirmUnformatted, whose own log directories are empty too. */
interface UnformattedCaller {
  /** The caller's node id, if it is a broker. */
  readonly brokerId: number | undefined;
}

/** ConfirmUnformatted: served only by a controller that waits to be formatted (`controller.quorum.auto.bootstrap`). */
export const confirmUnformattedRpc = defineRpc(
  RaftService.method.confirmUnformatted,
  {
    toWire: ({ brokerId }: UnformattedCaller) => (brokerId === undefined ? {} : { unformattedBrokerId: brokerId }),
    fromWire: (message): UnformattedCaller => ({ brokerId: message.unformattedBrokerId }),
  },
  {
    toWire: (response: UnformattedController) => ({
      ...response,
      bootstrapServers: [...response.bootstrapServers],
      objection: response.objection ?? '',
    }),
    fromWire: (message): UnformattedController => ({
      nodeId: naturalFromWire(message.nodeId, 'node id'),
      incarnationId: uuidFromWire(message.incarnationId),
      bootstrapServers: message.bootstrapServers,
      objection: message.objection === '' ? undefined : message.objection,
    }),
  },
);
