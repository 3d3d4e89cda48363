import type { AdminCall } from '@milena/admin-api';
import { brokerAdminRpcs, brokerBackupRpcs, describeQuorumRpc } from '@milena/cluster-protocol';
import type { MetadataImage } from '@milena/metadata';
import type { ClusterHealth } from '@milena/proto/admin/cluster';
import type { DescribeQuorumResponse } from '@milena/raft';
import type { GatewayContext } from '../gateway-context';
import { queryStorage, queryTieredBrokers } from '../tiering/tiered-storage';
import { backupFindings } from './backup-findings';
import { certificateFindings } from './certificate-findings';
import { clusterHealth, healthOf } from './cluster-health';
import { eventLoopFindings } from './event-loop-findings';
import type { BrokerReports } from './finding';
import { migrationFindings } from './migration-findings';
import { mirrorFindings } from './mirror-findings';
import { aheadFindings, GATEWAY_AHEAD, GATEWAY_NOT_CAUGHT_UP, noActiveController } from './quorum-findings';
import { voterFindings } from './voter-findings';

const DESCRIBE_QUORUM_TIMEOUT_MS = 3_000;

/** Queries the quorum and every node except fenced brokers, and computes the health report. Works without a quorum. */
export async function checkHealth(context: GatewayContext, call: AdminCall): Promise<ClusterHealth> {
  if (context.isAheadOfRecovery()) return healthOf([GATEWAY_AHEAD]);
  const metadata = context.metadata();
  if (!metadata.ok) return healthOf([GATEWAY_NOT_CAUGHT_UP]);
  const { image } = metadata.value;
  const [reports, { nodes }, described, ofMigration, survey, storage, backups, ofMirrors] = await Promise.all([
    queryBrokers(context, image, call),
    context.nodes.list(call, { skipsFencedBrokers: true }),
    describeQuorum(context, call),
    migrationFindings(context, image, call),
    context.registry.survey(),
    queryStorage(context, image, call),
    queryTieredBrokers(context, image, { rpc: brokerBackupRpcs.getBackupStatus, request: {} }, call),
    mirrorFindings(context, image, call),
  ]);
  // On a busy machine, the gateway may have been too slow for the first request while it handled all the others.
  const quorum = described ?? (await describeQuorum(context, call));
  const ofQuorum =
    quorum === undefined
      ? [noActiveController(image, nodes, context.leader().foreignQuorum)]
      : [...aheadFindings(quorum), ...voterFindings(image, nodes, quorum)];
  const nowMs = context.platform.clock.wallMs();
  const ofCertificates = certificateFindings(nodes, {
    nowMs,
    warningMs: context.server.number('admin.health.certificate.warning.ms'),
  });
  const ofEventLoops = eventLoopFindings(nodes, context.server.number('admin.health.event.loop.busy.percent.max'));
  const registries = survey.ok ? survey.value : undefined;
  return clusterHealth({ image, reports, nodes, registries, storage }, [
    ...ofQuorum,
    ...ofMigration,
    ...ofCertificates,
    ...ofEventLoops,
    ...ofMirrors,
    ...backupFindings(image, { backups, storage, nodes }, nowMs),
  ]);
}

/** Queries the replication settings and the disks of every unfenced broker. A broker that does not respond is omitted. */
export async function queryBrokers(
  context: GatewayContext,
  image: MetadataImage,
  call: AdminCall,
): Promise<BrokerReports> {
  const unfenced = image.brokers().filter(({ fenced }) => !fenced);
  const reports = await Promise.all(
    unfenced.map(async ({ id }) => {
      const response = await context.callBroker(id, brokerAdminRpcs.getReplicationConfig, {}, call);
      return response.ok ? [[id, response.value] as const] : [];
    }),
  );
  return new Map(reports.flat());
}

/** Returns the quorum as its leader describes it, or undefined if no leader responds. */
async function describeQuorum(context: GatewayContext, call: AdminCall): Promise<DescribeQuorumResponse | undefined> {
  if (!context.hasLiveLeader()) return undefined;
  const limits = {
    kind: 'read',
    timeoutMs: DESCRIBE_QUORUM_TIMEOUT_MS,
    ...(call.trace && { trace: call.trace }),
  } as const;
  const quorum = await context.quorum.send(describeQuorumRpc, { type: 'describeQuorum' }, limits);
  return quorum.ok && quorum.value.error === 'NONE' ? quorum.value : undefined;
}
