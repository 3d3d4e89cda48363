import { sessionIdText } from '../sessions/session-id';
import { boundedLines } from './bounded-lines';

/** Sessions and their ephemeral znodes, with client-visible session ids. */
export interface ListedSessions {
  readonly sessions: readonly { readonly sessionId: bigint; readonly timeoutMs: number }[];
  readonly ephemerals: readonly { readonly sessionId: bigint; readonly paths: readonly string[] }[];
}

/** Formats the response to `dump` as a ZooKeeper follower does. */
export function dumpText(listed: ListedSessions): string {
  return boundedLines(dumpLines(listed));
}

function* dumpLines({ sessions, ephemerals }: ListedSessions): Iterable<string> {
  yield 'SessionTracker dump:';
  yield `Global Sessions(${sessions.length}):`;
  for (const { sessionId, timeoutMs } of sessions) yield `${sessionIdText(sessionId)}\t${timeoutMs}ms`;
  yield 'ephemeral nodes dump:';
  yield `Sessions with Ephemerals (${ephemerals.length}):`;
  for (const { sessionId, paths } of ephemerals) {
    yield `${sessionIdText(sessionId)}:`;
    for (const path of paths) yield `\t${path}`;
  }
}
