import type { AttachedSession, AttachSessionRequest, AttachSessionResponse } from '@milena/zookeeper';
import { ControllerService } from '@milena/proto/controller/controller';
import { naturalFromWire, offsetFromWire } from '../wire-values';
import { defineRpc } from '../rpc';

/** Creates a ZooKeeper session, or moves an existing session to a new connection. */
export const attachZookeeperSessionRpc = defineRpc(
  ControllerService.method.attachZookeeperSession,
  {
    toWire: ({ sessionId, timeoutMs, password }: AttachSessionRequest) => ({
      timeoutMs,
      ...(password === undefined ? {} : { password }),
      ...(sessionId === undefined ? {} : { sessionId: BigInt(sessionId) }),
    }),
    fromWire: ({ sessionId, timeoutMs, password }): AttachSessionRequest => ({
      ...(password === undefined ? {} : { password: Buffer.from(password) }),
      timeoutMs: naturalFromWire(timeoutMs, 'session timeout'),
      ...(sessionId === undefined ? {} : { sessionId: offsetFromWire(sessionId) }),
    }),
  },
  {
    toWire: ({ session, zxid, hasAuthorizer }: AttachSessionResponse) => ({
      hasAuthorizer,
      zxid: BigInt(zxid),
      ...(session === undefined ? {} : { session: attachedToWire(session) }),
    }),
    fromWire: ({ session, zxid, hasAuthorizer }): AttachSessionResponse => ({
      hasAuthorizer,
      zxid: offsetFromWire(zxid),
      session: session === undefined ? undefined : attachedFromWire(session),
    }),
  },
);

/** Converts an AttachedSession to message fields. */
export function attachedToWire({ sessionId, attachment }: AttachedSession) {
  return { sessionId: BigInt(sessionId), attachment };
}

export function attachedFromWire(message: {
  readonly sessionId: bigint;
  readonly attachment: number;
}): AttachedSession {
  return {
    sessionId: offsetFromWire(message.sessionId),
    attachment: naturalFromWire(message.attachment, 'attachment'),
  };
}
