import type { AttachedSession, RenewedSession } from '@milena/zookeeper';
import { ControllerService } from '@milena/proto/controller/controller';
import { defineRpc } from '../rpc';
import { naturalFromWire } from '../wire-values';
import { attachedFromWire, attachedToWire } from './attach-zookeeper-session-rpc';

/** Renews the sessions of active ZooKeeper clients. The response lists the sessions that have ended or moved. */
export const renewZookeeperSessionsRpc = defineRpc(
  ControllerService.method.renewZookeeperSessions,
  {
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
    toWire: (lost: readonly AttachedSession[]) => ({ lost: lost.map(attachedToWire) }),
    fromWire: ({ lost }): readonly AttachedSession[] => lost.map(attachedFromWire),
  },
);
