import { timestampMs } from '@bufbuild/protobuf/wkt';
import type { Node } from '@milena/proto/admin/node';
import type { RunningNode } from './cluster-view';

/**
 * Converts the nodes that responded, and merges the brokers of each supervisor. Only what the brokers report about their
 * supervisor counts: brokers with the same machine id or host may be separate services. A supervisor is in sync when all
 * its brokers are, except those in `decommissionedIds`, which it runs until `broker.count` is lowered.
 */
export function runningNodes(nodes: readonly Node[], decommissionedIds: readonly number[]): readonly RunningNode[] {
  const byFirstId = new Map<number, [Node, ...Node[]]>();
  for (const node of nodes) {
    const firstId = node.supervisedIds[0] ?? node.nodeId ?? -1;
    byFirstId.set(firstId, [node, ...(byFirstId.get(firstId) ?? [])]);
  }
  return [...byFirstId].map(([nodeId, members]) => {
    const [{ roles, host, version, supervisedIds }] = members;
    const reasons = supervisedIds
      .filter((id) => !decommissionedIds.includes(id))
      .map((id) => ({ id, reason: whyNotInSync(members.find((member) => member.nodeId === id)) }))
      .flatMap(({ id, reason }) => (reason === undefined ? [] : [`broker ${id}: ${reason}`]));
    const isSupervisor = supervisedIds.length > 0;
    return {
      nodeId,
      nodeIds: isSupervisor ? supervisedIds : [nodeId],
      roles,
      host,
      version,
      startTimesMs: members.map(({ startTime }) => (startTime === undefined ? 0 : timestampMs(startTime))),
      whyNotInSync: isSupervisor ? reasons[0] : whyNotInSync(members[0]),
    };
  });
}

function whyNotInSync(node: Node | undefined): string | undefined {
  if (node === undefined) return 'it does not respond';
  return node.inSync === true ? undefined : node.notInSyncReason;
}
