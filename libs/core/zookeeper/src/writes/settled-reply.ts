import type { Steps } from '@milena/model';
import { encodeReply, encodeResultsReply, type Reply, type StepResult } from '../protocol/reply';
import type { ZnodeStat } from '../protocol/znode-stat';

/** Maps a provisional zxid to the final one. */
type Settle = (zxid: number) => number;

/** The reply to a write request, with provisional zxids. */
export interface ProvisionalReply {
  readonly xid: number;
  readonly zxid: number;
  readonly reply: Reply;
}

/** Encodes a reply with the final zxids in place of the provisional ones. */
export function* encodeSettledReply({ xid, zxid, reply }: ProvisionalReply, settle: Settle): Steps<Buffer> {
  const header = { xid, zxid: settle(zxid) };
  if (reply.kind === 'results') return yield* encodeResultsReply(header, settledResults(reply.results, settle));
  const hasStat = reply.kind === 'created' || reply.kind === 'stat';
  return encodeReply(header, hasStat ? { ...reply, stat: settledStat(reply.stat, settle) } : reply);
}

function* settledResults(results: readonly StepResult[], settle: Settle): Iterable<StepResult> {
  for (const result of results) yield 'stat' in result ? { ...result, stat: settledStat(result.stat, settle) } : result;
}

function settledStat(stat: ZnodeStat, settle: Settle): ZnodeStat {
  return { ...stat, czxid: settle(stat.czxid), mzxid: settle(stat.mzxid), pzxid: settle(stat.pzxid) };
}
