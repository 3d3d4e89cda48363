import type { ZookeeperCall, ZookeeperResult } from '@milena/zookeeper';
import type { ZookeeperSession } from './zookeeper-session';

/** Maximum number of outstanding calls in a pipeline: enough to keep a server busy. */
const AHEAD_MAX = 512;

/**
 * Pipelines many calls and yields their results in order. It submits more only as results are consumed, so any number
 * of znodes can be read.
 */
export async function* pipelineCalls<Response>(
  session: Pick<ZookeeperSession, 'request'>,
  calls: Iterable<ZookeeperCall<Response>>,
): AsyncGenerator<ZookeeperResult<Response>, void> {
  const ahead: Promise<ZookeeperResult<Response>>[] = [];
  for (const call of calls) {
    if (ahead.push(session.request(call)) < AHEAD_MAX) continue;
    yield* ahead.splice(0, 1);
  }
  yield* ahead;
}
