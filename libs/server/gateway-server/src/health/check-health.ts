import { brokerAdminRpcs, describeQuorumRpc, nodeRpcs } from '@milena/cluster-protocol';
import type { MetadataImage } from '@milena/metadata';
import type { ClusterHealth } from '@milena/proto/admin/cluster';
import type { AdminCall } from '../admin-method';
import type { GatewayContext } from '../gateway-context';
import { clusterHealth, healthOf } from './cluster-health';
import type { BrokerReports, Finding } from './finding';
import { migrationFindings } from './migration-findings';
import {
  aheadFindings,
  foreignControllers,
  GATEWAY_AHEAD,
  GATEWAY_NOT_CAUGHT_UP,
  noActiveController,
  voterFindings,
} from './quorum-findings';

const DESCRIBE_QUORUM_TIMEOUT_MS = 3_000;

/** Queries the quorum and every unfenced broker, and computes the health report. Works without a quorum. */
export async function checkHealth(context: GatewayContext, call: AdminCall): Promise<ClusterHealth> {
  if (context.isAheadOfRecovery()) return healthOf([GATEWAY_AHEAD]);
  const metadata = context.metadata();
  if (!metadata.ok) return healthOf([GATEWAY_NOT_CAUGHT_UP]);
  const { image } = metadata.value;
  const [reports, ofQuorum, ofMigration] = await Promise.all([
    queryBrokers(context, image, call),
    checkQuorum(context, image, call),
    migrationFindings(context, image, call),
  ]);
  return clusterHealth(image, reports, [...ofQuorum, ...ofMigration]);
}

async function queryBrokers(context: GatewayContext, image: MetadataImage, call: AdminCall): Promise<BrokerReports> {
  const unfenced = image.brokers().filter(({ fenced }) => !fenced);
  const reports = await Promise.all(
    unfenced.map(async ({ id }) => {
      const response = await context.callBroker(id, brokerAdminRpcs.getReplicationConfig, {}, call);
      return response.ok ? [[id, response.value] as const] : [];
    }),
  );
  return new Map(reports.flat());
}

async function checkQuorum(
  context: GatewayContext,
  image: MetadataImage,
  call: AdminCall,
): Promise<readonly Finding[]> {
  if (context.hasLiveLeader()) {
    const limits = {
      kind: 'read',
      timeoutMs: DESCRIBE_QUORUM_TIMEOUT_MS,
      ...(call.trace && { trace: call.trace }),
    } as const;
    const quorum = await context.quorum.send(describeQuorumRpc, { type: 'describeQuorum' }, limits);
    if (quorum.ok && quorum.value.error === 'NONE')
      return [...aheadFindings(quorum.value), ...voterFindings(quorum.value)];
  }
  const { foreignQuorum } = context.leader();
  if (foreignQuorum !== undefined) return [foreignControllers(foreignQuorum)];
  const unreachable = await Promise.all(
    image.controllers().map(async ({ id }) => {
      const response = await context.nodes.call(id, nodeRpcs.getNode, {}, call);
      return response.ok ? [] : [id];
    }),
  );
  return [noActiveController(unreachable.flat())];
}
