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

/** Maximum time that a handshake waits for this shim to reach the client's last zxid. */
const CATCH_UP_WAIT_MAX_MS = 2_000;

/** The connection on which a handshake runs. */
export interface HandshakeConnection {
  readonly parts: ServerParts;
  readonly remoteAddress: string;
  readonly principal?: string | undefined;
  readonly isGone: () => boolean;
  send(response: Buffer): void;
  /** Flushes pending output and closes the connection. */
  reject(reason: string): void;
  attach(session: Session): void;
}

/**
 * Handles a ConnectRequest by creating or resuming a session, or reporting it expired. If this shim cannot serve the
 * client now, it closes the connection without a response, so that the client tries another server. Throws
 * MalformedInput.
 */
export function handshake(packet: Buffer, partner: HandshakeConnection): Promise<void> {
  return handleConnect(readConnectRequest(packet), partner);
}

async function handleConnect(request: ConnectRequest, partner: HandshakeConnection): Promise<void> {
  const { parts } = partner;
  const acceptsReadOnly = request.readOnly === true;
  if (parts.service(acceptsReadOnly) === 'none') return partner.reject('not serving');
  const timeoutMs = negotiatedTimeoutMs(request.timeoutMs, parts.settings.sessionTimeouts);
  if (!(await hasCaughtUp(request, timeoutMs, parts)))
    return partner.reject('client has seen a newer zxid than this server');
  // The quorum may have been lost during the wait.
  const service = parts.service(acceptsReadOnly);
  if (service === 'none') return partner.reject('not serving');
  // Check the password first: a wrong one must not disturb the session's real client.
  const known = request.sessionId === 0n ? undefined : claimed(request, parts);
  const flag = request.readOnly === undefined ? {} : { readOnly: service === 'read-only' };
  const isOver = request.sessionId !== 0n && known === undefined;
  const isLogged = service === 'full' && parts.takesZnodes();
  const begun = isOver ? 'expired' : await beginSession(known, timeoutMs, { parts, isLogged });
  if (partner.isGone()) return;
  if (begun === 'expired') partner.send(encodeConnectResponse({ ...EXPIRED, ...flag }));
  if (typeof begun === 'string') return partner.reject(begun);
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

/** Waits until the tree has reached the client's last zxid and the record that created its session. */
async function hasCaughtUp(request: ConnectRequest, timeoutMs: number, parts: ServerParts): Promise<boolean> {
  const zxid = Math.max(Number(request.lastZxidSeen), (loggedSessionId(request.sessionId) ?? -1) + 1);
  if (zxid <= parts.tree().lastZxid) return true;
  return zxid <= Number.MAX_SAFE_INTEGER && parts.waitForZxid(zxid, Math.min(timeoutMs / 3, CATCH_UP_WAIT_MAX_MS));
}

/** Returns the session that a client wants to resume, if it exists and the password matches. */
function claimed({ sessionId, password }: ConnectRequest, parts: ServerParts): ZookeeperSession | undefined {
  const id = loggedSessionId(sessionId);
  const session = id === undefined ? undefined : parts.tree().znodes.session(id);
  return session?.password !== undefined && isSame(session.password, password) ? session : undefined;
}

/** Compares a password in constant time. */
function isSame(secret: Buffer, guess: Buffer): boolean {
  let difference = secret.length ^ guess.length;
  for (const [index, byte] of secret.entries()) difference |= byte ^ (guess[index] ?? 0);
  return difference === 0;
}
