import type { ZookeeperSession } from '@milena/metadata';
import {
  encodeConnectResponse,
  EXPIRED,
  loggedSessionId,
  negotiatedTimeoutMs,
  readConnectRequest,
  sessionIdText,
  type ConnectRequest,
  type Session,
} from '@milena/zookeeper';
import { firstIdentities } from './client-identities';
import { beginSession } from './begin-session';
import type { ServerParts } from './server-parts';

/** Longest wait for what a client has seen elsewhere. */
const CATCH_UP_WAIT_MAX_MS = 2_000;

/** A connection that shakes hands. */
export interface HandshakePartner {
  readonly parts: ServerParts;
  readonly remoteAddress: string;
  readonly principal?: string | undefined;
  readonly isGone: () => boolean;
  send(response: Buffer): void;
  /** Closes the connection after what was sent. */
  refuse(reason: string): void;
  attach(session: Session): void;
}

/**
 * Answers the first packet: a new session, one that is taken up, or none. A client that cannot be served here now is sent away
 * without an answer, which makes it try another server. Throws MalformedInput.
 */
export function handshake(packet: Buffer, partner: HandshakePartner): Promise<void> {
  return answer(readConnectRequest(packet), partner);
}

async function answer(request: ConnectRequest, partner: HandshakePartner): Promise<void> {
  const { parts } = partner;
  const acceptsReadOnly = request.readOnly === true;
  if (parts.service(acceptsReadOnly) === 'none') return partner.refuse('not serving');
  const timeoutMs = negotiatedTimeoutMs(request.timeoutMs, parts.settings.sessionTimeouts);
  if (!(await hasCaughtUp(request, timeoutMs, parts))) return partner.refuse('it has seen more than this server');
  // The quorum may have been lost meanwhile.
  const service = parts.service(acceptsReadOnly);
  if (service === 'none') return partner.refuse('not serving');
  // The password is looked at before anything else: a wrong one must not disturb the session's own client.
  const known = request.sessionId === 0n ? undefined : claimed(request, parts);
  const flag = request.readOnly === undefined ? {} : { readOnly: service === 'read-only' };
  const isOver = request.sessionId !== 0n && known === undefined;
  const isLogged = service === 'full' && parts.takesZnodes();
  const begun = isOver ? 'expired' : await beginSession(known, timeoutMs, { parts, isLogged });
  if (partner.isGone()) return;
  if (begun === 'expired') partner.send(encodeConnectResponse({ ...EXPIRED, ...flag }));
  if (typeof begun === 'string') return partner.refuse(begun);
  const { password, ...session } = begun;
  const identities = firstIdentities(partner, parts.settings.superUsers);
  partner.attach({ ...session, timeoutMs, isReadOnly: service === 'read-only', identities });
  partner.send(encodeConnectResponse({ timeoutMs, sessionId: session.id, password, ...flag }));
  parts.platform.logger.debug('client connected', {
    client: partner.remoteAddress,
    session: sessionIdText(session.id),
    isResumed: known !== undefined,
    timeoutMs,
  });
}

/** Waits for what the client has seen elsewhere, the beginning of its session included. */
async function hasCaughtUp(request: ConnectRequest, timeoutMs: number, parts: ServerParts): Promise<boolean> {
  const zxid = Math.max(Number(request.lastZxidSeen), (loggedSessionId(request.sessionId) ?? -1) + 1);
  if (zxid <= parts.tree().lastZxid) return true;
  return zxid <= Number.MAX_SAFE_INTEGER && parts.waitForZxid(zxid, Math.min(timeoutMs / 3, CATCH_UP_WAIT_MAX_MS));
}

/** The session that a client asks for, if it is there and the client's. */
function claimed({ sessionId, password }: ConnectRequest, parts: ServerParts): ZookeeperSession | undefined {
  const id = loggedSessionId(sessionId);
  const session = id === undefined ? undefined : parts.tree().znodes.session(id);
  return session?.password !== undefined && isSame(session.password, password) ? session : undefined;
}

/** Compares in a time that does not tell how much is right. */
function isSame(secret: Buffer, guess: Buffer): boolean {
  let difference = secret.length ^ guess.length;
  for (const [index, byte] of secret.entries()) difference |= byte ^ (guess[index] ?? 0);
  return difference === 0;
}
