import { syncGroup } from '@milena/kafka-protocol';
import { errorCode } from '@milena/model';
import type { ApiHandler } from '../api-handler';

/** First version in which members send the protocol type and name that they expect (KIP-559). */
const PROTOCOL_SINCE = 5;
const NO_ASSIGNMENT = Buffer.alloc(0);

/** SyncGroup: responds when the group leader has sent the assignments. */
export const syncGroupApi: ApiHandler<typeof syncGroup> = {
  api: syncGroup,
  async handle({ groupInstanceId, protocolType, protocolName, assignments, ...request }, { broker, apiVersion }) {
    if (apiVersion >= PROTOCOL_SINCE && (protocolType === null || protocolName === null)) {
      return { errorCode: errorCode('INCONSISTENT_GROUP_PROTOCOL'), assignment: NO_ASSIGNMENT };
    }
    const synced = await broker.groups.syncGroup({
      ...request,
      ...(groupInstanceId === null ? {} : { groupInstanceId }),
      ...(protocolType === null ? {} : { protocolType }),
      ...(protocolName === null ? {} : { protocolName }),
      // Copy the assignments: the group retains them, and the request buffer is reused.
      assignments: assignments.map(({ memberId, assignment }) => ({ memberId, assignment: Buffer.from(assignment) })),
    });
    return {
      errorCode: errorCode(synced.error),
      protocolType: synced.protocolType ?? null,
      protocolName: synced.protocolName ?? null,
      assignment: synced.assignment,
    };
  },
};
