import { create } from '@bufbuild/protobuf';
import { isActiveBroker, type MetadataImage } from '@milena/metadata';
import { ClusterHealth_Status, ClusterHealthSchema, type ClusterHealth } from '@milena/proto/admin/cluster';
import type { RegistryInstance } from '@milena/schema-registry-client';
import type { StorageReport } from '../tiering/tiered-storage';
import { brokerFindings } from './broker-findings';
import { corruptionFindings } from './corruption-findings';
import type { BrokerReports, Finding, NodeReport } from './finding';
import { machineFindings } from './machine-findings';
import { mismatchFindings } from './mismatch-findings';
import { orderFindings, rank } from './order-findings';
import { AFFECTED_MAX, affectedPartitions, partitionFindings } from './partition-findings';
import { rackFindings } from './rack-findings';
import { registryFindings } from './registry-findings';
import { replicationFactorFindings } from './replication-factor-findings';
import { silentHosts, type SilentHosts } from './silent-hosts';
import { strayFindings } from './stray-findings';
import { supervisorFindings } from './supervisor-findings';
import { fullDiskAdvice, tieringFindings } from './tiering-findings';

const { DEGRADED, HEALTHY, UNAVAILABLE } = ClusterHealth_Status;

/** What a health check has learnt about the cluster. */
interface ClusterState {
  readonly image: MetadataImage;
  readonly reports: BrokerReports;
  /** The nodes that responded, sorted by id. */
  readonly nodes: readonly NodeReport[];
  /** The schema registry instances; undefined if no controller responded that could list them. */
  readonly registries: readonly RegistryInstance[] | undefined;
  /** The brokers with tiered storage that responded, sorted by id. */
  readonly storage: readonly StorageReport[];
}

/** Computes the cluster's health report. `others` are the findings that need more than the `ClusterState`. */
export function clusterHealth(
  { image, reports, nodes, registries, storage }: ClusterState,
  others: readonly Finding[],
): ClusterHealth {
  const partitions = affectedPartitions(image, reports);
  const { offline, underMinIsr, underReplicated } = partitions;
  const affected = new Set([...offline.names, ...underMinIsr.names, ...underReplicated.names]);
  const ofTiering = tieringFindings(image, storage);
  const ofBrokers = brokerFindings(image, reports).map((each) =>
    each.code === 'DISK_FULL' ? { ...each, action: `${fullDiskAdvice(image, ofTiering)}${each.action}` } : each,
  );
  const findings = [
    ...others,
    ...partitionFindings(image, partitions),
    ...ofBrokers,
    ...ofTiering,
    ...supervisorFindings(image, nodes),
    ...corruptionFindings(reports),
    ...replicationFactorFindings(image, reports, nodes, registries ?? []),
    ...(registries === undefined ? [] : registryFindings(image, registries)),
    ...machineFindings(image),
    ...rackFindings(image),
    ...mismatchFindings(image, nodes),
    ...strayFindings(reports),
  ];
  return {
    ...healthOf(findings, silentHosts(image, nodes)),
    inactiveBrokerIds: image.brokers().flatMap((broker) => (isActiveBroker(broker) ? [] : [broker.id])),
    offlinePartitionCount: offline.count,
    underReplicatedPartitionCount: underReplicated.count,
    underMinIsrPartitionCount: underMinIsr.count,
    affectedPartitions: [...affected].slice(0, AFFECTED_MAX),
  };
}

/** Creates a health report that has only findings. */
export function healthOf(unordered: readonly Finding[], silent: SilentHosts = new Map()): ClusterHealth {
  const findings = orderFindings(unordered, silent).map(({ worst, ...finding }) => ({
    ...finding,
    severity: rank(worst) <= rank('PARTITIONS_OFFLINE') ? UNAVAILABLE : DEGRADED,
    resources: finding.resources.slice(0, AFFECTED_MAX),
  }));
  const reasons = findings.map(({ problem }) => problem);
  return create(ClusterHealthSchema, { status: findings[0]?.severity ?? HEALTHY, reasons, findings });
}
