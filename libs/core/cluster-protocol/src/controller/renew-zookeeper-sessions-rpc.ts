import type { AttachedSession, RenewedSession } from '@milena/zookeeper';
import { RenewZookeeperSessionsRequestSchema, RenewZookeeperSessionsResponseSchema } from '@milena/proto';
import { defineRpc } from '../rpc';
import { naturalFromWire } from '../wire-values';
import { attachedFromWire, attachedToWire } from './attach-zookeeper-session-rpc';

/** Renews the sessions of active ZooKeeper clients. The response lists the sessions that have ended or moved. */
export const renewZookeeperSessionsRpc = defineRpc(
  'controller.v1.ControllerService/RenewZookeeperSessions',
  {
    schema: RenewZookeeperSessionsRequestSchema,
    toWire: (sessions: readonly RenewedSession[]) => ({
      sessions: sessions.map(attachedToWire),
      idleMs: sessions.map(({ idleMs = 0 }) => idleMs),
    }),
    fromWire: ({ sessions, idleMs }): readonly RenewedSession[] =>
      sessions.map((session, index) => ({
        ...attachedFromWire(session),
        idleMs: naturalFromWire(idleMs[index] ?? 0, 'idle time'),
      })),
  },
  {
    schema: RenewZookeeperSessionsResponseSchema,
    toWire: (lost: readonly AttachedSession[]) => ({ lost: lost.map(attachedToWire) }),
    fromWire: ({ lost }): readonly AttachedSession[] => lost.map(attachedFromWire),
  },
);
