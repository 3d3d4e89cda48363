import { create } from '@bufbuild/protobuf';
import { isActiveBroker, type MetadataImage } from '@milena/metadata';
import { ClusterHealth_Status, ClusterHealthSchema, type ClusterHealth } from '@milena/proto/admin/cluster';
import { brokerFindings } from './broker-findings';
import { corruptionFindings } from './corruption-findings';
import { FINDING_CODES, type BrokerReports, type Finding } from './finding';
import { internalTopicFindings } from './internal-topic-findings';
import { AFFECTED_MAX, affectedPartitions, partitionFindings } from './partition-findings';
import { strayFindings } from './stray-findings';

const { DEGRADED, HEALTHY, UNAVAILABLE } = ClusterHealth_Status;

/** Computes the cluster's health report from a metadata image, the brokers' reports and the findings about the quorum. */
export function clusterHealth(
  image: MetadataImage,
  reports: BrokerReports,
  ofQuorum: readonly Finding[],
): ClusterHealth {
  const partitions = affectedPartitions(image, reports);
  const { offline, underMinIsr, underReplicated } = partitions;
  const affected = new Set([...offline.names, ...underMinIsr.names, ...underReplicated.names]);
  return {
    ...healthOf([
      ...ofQuorum,
      ...partitionFindings(image, partitions),
      ...brokerFindings(image, reports),
      ...corruptionFindings(reports),
      ...internalTopicFindings(image, reports),
      ...strayFindings(reports),
    ]),
    inactiveBrokerIds: image.brokers().flatMap((broker) => (isActiveBroker(broker) ? [] : [broker.id])),
    offlinePartitionCount: offline.count,
    underReplicatedPartitionCount: underReplicated.count,
    underMinIsrPartitionCount: underMinIsr.count,
    affectedPartitions: [...affected].slice(0, AFFECTED_MAX),
  };
}

/** Creates a health report that has only findings, sorted by severity. */
export function healthOf(unsorted: readonly Finding[]): ClusterHealth {
  const rank = (code: Finding['code']): number => FINDING_CODES.indexOf(code);
  const findings = [...unsorted]
    .sort((left, right) => rank(left.code) - rank(right.code))
    .map((finding) => ({
      ...finding,
      severity: rank(finding.code) <= rank('PARTITIONS_OFFLINE') ? UNAVAILABLE : DEGRADED,
      resources: finding.resources.slice(0, AFFECTED_MAX),
    }));
  const reasons = findings.map(({ problem }) => problem);
  return create(ClusterHealthSchema, { status: findings[0]?.severity ?? HEALTHY, reasons, findings });
}
