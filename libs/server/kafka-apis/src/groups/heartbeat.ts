import { heartbeat } from '@milena/kafka-protocol';
import { errorCode } from '@milena/model';
import type { ApiHandler } from '../api-handler';

/** Heartbeat: keeps a classic group member's session alive, and notifies it when it must rejoin. */
export const heartbeatApi: ApiHandler<typeof heartbeat> = {
  api: heartbeat,
  async handle({ groupInstanceId, ...request }, { broker, connection, disconnectedMembers }) {
    disconnectedMembers.recordActivity(request, connection);
    const { error } = await broker.groups.heartbeat({
      ...request,
      ...(groupInstanceId === null ? {} : { groupInstanceId }),
    });
    return { errorCode: errorCode(error) };
  },
};
