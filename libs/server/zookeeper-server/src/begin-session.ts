import { attachZookeeperSessionRpc } from '@milena/cluster-protocol';
import type { ZookeeperSession } from '@milena/metadata';
import { clientSessionId, PASSWORD_BYTES, readerSessionId, sessionState, type Session } from '@milena/zookeeper';
import type { ServerParts } from './server-parts';

const READER_ID_BYTES = 7;

/** A newly attached session, with the password that the client needs to reconnect. */
export type BegunSession = Pick<Session, 'id' | 'attached' | 'requestedMs'> & { readonly password: Uint8Array };

/** The reason why a connection gets no session. */
export type NoSession = 'expired' | 'moved' | 'no response from the active controller';

export interface BeginSessionOptions {
  readonly parts: ServerParts;
  /** Whether the session is recorded in the metadata log. Otherwise it is local to this shim and read-only. */
  readonly isLogged: boolean;
}

/** Fraction of the session timeout that a handshake may wait: half the time until the session must be renewed. */
const WAIT_SHARE = 1 / 6;

/** Creates a session, or resumes the `known` one, and waits until the local tree contains it. */
export async function beginSession(
  known: ZookeeperSession | undefined,
  timeoutMs: number,
  { parts, isLogged }: BeginSessionOptions,
): Promise<BegunSession | NoSession> {
  const { platform, callController, waitForZxid } = parts;
  const requestedMs = platform.clock.monotonicMs();
  const password = known?.password ?? Buffer.from(platform.random.bytes(PASSWORD_BYTES));
  if (!isLogged) {
    const id =
      known === undefined ? readerSessionId(platform.random.bytes(READER_ID_BYTES)) : clientSessionId(known.id);
    return { id, attached: undefined, requestedMs, password };
  }
  const waitMs = timeoutMs * WAIT_SHARE;
  const request = known === undefined ? { timeoutMs, password } : { timeoutMs, sessionId: known.id };
  const response = await callController(attachZookeeperSessionRpc, request, waitMs);
  if (response === undefined) return 'no response from the active controller';
  const { session: attached, zxid, hasAuthorizer } = response;
  parts.authorization.controllerHasAuthorizer = hasAuthorizer;
  if (attached === undefined) return 'expired';
  const isKnown = await waitForZxid(zxid, waitMs - (platform.clock.monotonicMs() - requestedMs));
  if (!isKnown) return 'no response from the active controller';
  const state = sessionState(parts.tree().znodes, attached);
  return state === 'live' ? { id: clientSessionId(attached.sessionId), attached, requestedMs, password } : state;
}
