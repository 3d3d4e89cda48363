import { renewZookeeperSessionsRpc } from '@milena/cluster-protocol';
import { decide } from '@milena/controller';
import { LEASE_STEP_MS, type AttachedSession, type RenewedSession } from '@milena/zookeeper';
import type { ControllerApi } from './controller-api';

/**
 * RenewZookeeperSessions. A controller may have lost the quorum without knowing it, and its successor may end the sessions.
 * So it answers once something is committed that it wrote just now: whoever follows does so later, and gives everybody a
 * full timeout.
 */
export const renewZookeeperSessionsApi: ControllerApi<readonly RenewedSession[], readonly AttachedSession[]> = {
  rpc: renewZookeeperSessionsRpc,
  handle(controller, sessions, { trace }) {
    const lost = controller.zookeeper.sessions.renew(sessions);
    const hasJustWritten = controller.nowMs() - controller.lastAppendMs < LEASE_STEP_MS;
    return controller.submit(() => decide(hasJustWritten ? [] : [{ type: 'NoOpRecord' }], lost), {
      operation: 'renew ZooKeeper sessions',
      ...(trace === undefined ? {} : { trace }),
    });
  },
};
