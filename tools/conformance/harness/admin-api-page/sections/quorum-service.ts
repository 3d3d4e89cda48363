// The page removes controller 103 from the voters and adds it again, with its real directory id and port.
import type { SectionContext } from '../run-section.ts';

export async function setUp({ cluster, call, substitute }: SectionContext) {
  const { quorum } = await call('QuorumService/GetQuorum', {});
  // A follower, so that the following sections do not start during an election.
  const { nodeId, directoryId } = quorum!.voters!.findLast((voter) => voter.nodeId !== quorum!.leaderId)!;
  const [host, port] = cluster.listener('controller', nodeId!, 'CONTROLLER').split(':');
  substitute('"node_id": 103', `"node_id": ${nodeId}`);
  substitute('b8tRS7h4TJ2Vt43Dp85v2A', directoryId!);
  substitute('"host": "controller-3", "port": 9093', `"host": "${host}", "port": ${port}`);
}
