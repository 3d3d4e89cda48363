import type { Reply } from '../protocol/reply';
import type { ZnodeStat } from '../protocol/znode-stat';

/** Replaces the provisional zxids in a reply with the final ones. */
export function settledReply(reply: Reply, settle: (zxid: number) => number): Reply {
  const settled = (stat: ZnodeStat): ZnodeStat => ({
    ...stat,
    czxid: settle(stat.czxid),
    mzxid: settle(stat.mzxid),
    pzxid: settle(stat.pzxid),
  });
  if (reply.kind === 'created' || reply.kind === 'stat') return { ...reply, stat: settled(reply.stat) };
  if (reply.kind !== 'results') return reply;
  const results = reply.results.map((result) =>
    'stat' in result ? { ...result, stat: settled(result.stat) } : result,
  );
  return { ...reply, results };
}
