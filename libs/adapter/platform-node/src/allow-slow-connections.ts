import { getDefaultAutoSelectFamilyAttemptTimeout, setDefaultAutoSelectFamilyAttemptTimeout } from 'node:net';

/**
 * Enough for a round trip of a second and a lost SYN, which is repeated after one. Within the shortest connection
 * timeout, 5 s, a client still gets past two addresses that do not respond.
 */
const ATTEMPT_TIMEOUT_MS = 2_000;

/**
 * Lets every connection of this thread, including those of libraries, reach a distant server. If a name has further
 * addresses, Node abandons an attempt after 250 ms, and never returns to it when the others fail. Every entry point
 * calls this first.
 */
export function allowSlowConnections(): void {
  setDefaultAutoSelectFamilyAttemptTimeout(Math.max(ATTEMPT_TIMEOUT_MS, getDefaultAutoSelectFamilyAttemptTimeout()));
}
