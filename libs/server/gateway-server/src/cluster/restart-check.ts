import { brokerAdminRpcs } from '@milena/cluster-protocol';
import { inconclusiveRestartCheck, restartCheck, type PartitionsAtRisk, type RestartCheck } from '@milena/controller';
import { observeQuorum } from '@milena/controller-client';
import { readyBrokers } from '@milena/metadata-follower';
import { success, type Result } from '@milena/model';
import type { ClusterService } from '@milena/proto/admin/cluster';
import { ReadConsistency } from '@milena/proto/admin/consistency';
import type { AdminCall, AdminResponse } from '../admin-method';
import type { GatewayContext } from '../gateway-context';
import { partitionName } from '../requests/resource-name';

/** The handler of GetRestartCheck. Without a quorum it responds that the node must not stop, instead of failing. */
export async function getRestartCheck(
  context: GatewayContext,
  { nodeId = 0 }: { readonly nodeId?: number | undefined },
  call: AdminCall,
): AdminResponse<typeof ClusterService, 'getRestartCheck'> {
  const checked = await check(context, nodeId, call);
  if (!checked.ok) return checked;
  const { safe, reasons, warnings, offline, underMinIsr, neverSafe, quorum } = checked.value;
  return success({
    restartCheck: {
      nodeId,
      safe,
      reasons: [...reasons],
      warnings: [...warnings],
      ...(offline && { offline: listMessage(offline) }),
      ...(underMinIsr && { underMinIsr: listMessage(underMinIsr) }),
      ...(neverSafe && { neverSafe: listMessage(neverSafe) }),
      ...(quorum && {
        quorum: { ...quorum, voterIds: [...quorum.voters], remainingVoterIds: [...quorum.remainingVoters] },
      }),
    },
  });
}

async function check(context: GatewayContext, nodeId: number, call: AdminCall): Promise<Result<RestartCheck>> {
  const known = context.metadata();
  if (!known.ok) return known;
  const fetchTimeoutMs = context.server.number('controller.quorum.fetch.timeout.ms');
  const [ready, members] = await Promise.all([
    readyBrokers(known.value.image, (id) => context.callBroker(id, brokerAdminRpcs.getReplicationConfig, {}, call)),
    observeQuorum({ platform: context.platform, quorum: context.quorum, nodeId, fetchTimeoutMs }),
  ]);
  if (!members.ok) return success(inconclusiveRestartCheck(nodeId, members.error.message));
  // The image is read last, so that no ISR in it lists the previous incarnation of a broker that responded.
  const current = await context.read({ readConsistency: ReadConsistency.LINEARIZABLE }, call);
  if (!current.ok) return success(inconclusiveRestartCheck(nodeId, 'the gateway has not caught up with a quorum'));
  return restartCheck(nodeId, { image: current.value.image, readyBrokers: ready, quorum: members.value });
}

function listMessage({ count, partitions }: PartitionsAtRisk) {
  return {
    partitionCount: count,
    partitions: partitions.map((each) => ({
      partition: partitionName(each),
      replicaIds: [...each.replicas],
      remainingIsrIds: [...each.remainingIsr],
      minInsyncReplicas: each.minInsyncReplicas,
    })),
  };
}
