import { attachZookeeperSessionRpc } from '@milena/cluster-protocol';
import { failure } from '@milena/model';
import { decideAttach, type AttachSessionRequest, type AttachSessionResponse } from '@milena/zookeeper';
import { CONTROLLER_LIMITS } from '../controller-server-options';
import type { ControllerApi } from '../api/controller-api';
import { atLeastOneRecord } from './at-least-one-record';

/** The controller's handler of AttachZookeeperSession requests, which create or resume a ZooKeeper session. */
export const attachZookeeperSessionApi: ControllerApi<AttachSessionRequest, AttachSessionResponse> = {
  rpc: attachZookeeperSessionRpc,
  async handle(controller, request, origin) {
    const { zookeeper, latestImage } = controller;
    if (request.timeoutMs === 0) return failure('INVALID_REQUEST', 'the session timeout must not be 0');
    const rejection = zookeeper.unsupportedError();
    if (rejection !== undefined) return { ok: false, error: rejection };
    if (request.sessionId === undefined && latestImage.znodes.sessionCount >= CONTROLLER_LIMITS.zookeeperSessionsMax) {
      return failure('THROTTLING_QUOTA_EXCEEDED', 'too many ZooKeeper sessions');
    }
    return zookeeper.admission.admit({ changes: 1, bytes: 0 }, () => {
      const outcome = controller.submit(
        (image) => {
          const { records, respond } = decideAttach(image.znodes, request, zookeeper.lastZxid(image));
          return {
            records: atLeastOneRecord(records),
            respond: (appended) => ({ ...respond(appended?.baseOffset), hasAuthorizer: zookeeper.hasAuthorizer }),
          };
        },
        { operation: 'attach ZooKeeper session', timeoutMs: CONTROLLER_LIMITS.commitWaitMsMax, ...origin },
      );
      // Start the session timeout at the append, before the commit. A new session's id is its record's offset.
      zookeeper.sessions.attached(request.sessionId ?? controller.latestImage.provenance.offset);
      return { outcome };
    });
  },
};
