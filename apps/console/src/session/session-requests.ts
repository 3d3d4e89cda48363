import { Code, ConnectError } from '@connectrpc/connect';
import { errorFromJsonBytes } from '@connectrpc/connect/protocol-connect';
import { gatewayUnreachable } from '../api/describe-error';

const TIMEOUT_MS = 20_000;

async function send(method: 'POST' | 'DELETE', headers: Record<string, string> = {}): Promise<void> {
  const response = await fetch('session', {
    method,
    headers: { ...headers, 'connect-protocol-version': '1' },
    signal: AbortSignal.timeout(TIMEOUT_MS),
  }).catch(() => Promise.reject(gatewayUnreachable()));
  if (response.ok) return;
  const fallback = new ConnectError(`The gateway responded with HTTP ${response.status}.`, Code.Unknown);
  throw errorFromJsonBytes(new Uint8Array(await response.arrayBuffer()), undefined, fallback);
}

/** Exchanges a password or an OAuth token for the session cookie. Rejects with a `ConnectError`. */
export function signIn(credentials: { user: string; password: string } | { token: string }): Promise<void> {
  if ('token' in credentials) return send('POST', { authorization: `Bearer ${credentials.token.trim()}` });
  const bytes = new TextEncoder().encode(`${credentials.user}:${credentials.password}`);
  return send('POST', { authorization: `Basic ${btoa(String.fromCharCode(...bytes))}` });
}

/** Ends the session, and reloads the page so that nothing of the user's data stays in memory. */
export async function signOut(): Promise<void> {
  await send('DELETE');
  location.assign(document.baseURI);
}
