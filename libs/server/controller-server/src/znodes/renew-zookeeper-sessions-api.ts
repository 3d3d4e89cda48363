import { renewZookeeperSessionsRpc } from '@milena/cluster-protocol';
import { failure, success } from '@milena/model';
import type { AttachedSession, RenewedSession } from '@milena/zookeeper';
import type { ControllerApi } from '../api/controller-api';

/**
 * The controller's handler of RenewZookeeperSessions requests. It writes nothing and waits for no commit. A controller
 * may have lost its leadership without knowing it, and its successor could expire the sessions. So it responds only
 * after a majority of the voters has confirmed its leadership: any successor takes over later than the request arrived,
 * and grants every session a full timeout (decision 98).
 */
export const renewZookeeperSessionsApi: ControllerApi<readonly RenewedSession[], readonly AttachedSession[]> = {
  rpc: renewZookeeperSessionsRpc,
  async handle({ epoch, zookeeper, options }, sessions) {
    if (epoch === undefined) return failure('NOT_CONTROLLER', 'this node is not the active controller');
    const lost = zookeeper.sessions.renew(sessions);
    const confirmed = await options.metadataLog.confirmLeadership(epoch);
    return confirmed.ok ? success(lost) : confirmed;
  },
};
