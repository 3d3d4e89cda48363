import type { MetadataImage } from '@milena/metadata';
import { failure, success, type Result } from '@milena/model';
import { partitionsAtRisk, type PartitionRisks, type PartitionsAtRisk, type ReadyBrokers } from './partitions-at-risk';
import { quorumRisk, type QuorumMembers, type QuorumRisk } from './quorum-risk';

/**
 * Whether a node may stop now. The partition lists are set for a broker, `quorum` for a voter, and neither if the
 * check could not be made. As JSON, this is the body of `/restart-check`: only add fields.
 */
export interface RestartCheck extends Partial<PartitionRisks> {
  readonly nodeId: number;
  /** True if there are no `reasons`. */
  readonly safe: boolean;
  /** Why the node must not stop now. */
  readonly reasons: readonly string[];
  /** The outages that stopping the node causes at any time. They do not make the check fail. */
  readonly warnings: readonly string[];
  readonly quorum?: QuorumRisk;
}

/** The state of the cluster on which a restart check is based. */
export interface RestartFacts {
  /** An image that has every change that was committed before the check began. */
  readonly image: MetadataImage;
  readonly readyBrokers: ReadyBrokers;
  /** Undefined in ZooKeeper mode. */
  readonly quorum: QuorumMembers | undefined;
}

/**
 * Checks the partitions of a broker, the quorum of a voter, and both for a combined node. Other observers of the quorum
 * may always stop. Fails with BROKER_ID_NOT_REGISTERED if the cluster does not know the node.
 */
export function restartCheck(nodeId: number, { image, readyBrokers, quorum }: RestartFacts): Result<RestartCheck> {
  const isBroker = image.broker(nodeId) !== undefined;
  if (!isBroker && !quorum?.voters.includes(nodeId) && !quorum?.observers.includes(nodeId)) {
    const message = `node ${nodeId} is neither a registered broker nor a member of the quorum`;
    return failure('BROKER_ID_NOT_REGISTERED', message, { about: { node_id: `${nodeId}` } });
  }
  const partitions = isBroker ? partitionsAtRisk(image, nodeId, readyBrokers) : undefined;
  return success(verdict(nodeId, partitions, quorum && quorumRisk(quorum, nodeId)));
}

/** Checks a controller that is not a broker, which needs no metadata image. */
export function controllerRestartCheck(nodeId: number, quorum: QuorumMembers): RestartCheck {
  return verdict(nodeId, undefined, quorumRisk(quorum, nodeId));
}

/** The result of a check that could not learn the current state of the cluster, because of `cause`. It is never safe. */
export function inconclusiveRestartCheck(nodeId: number, cause: string): RestartCheck {
  return { nodeId, safe: false, reasons: [`the current state of the cluster is unknown: ${cause}`], warnings: [] };
}

function verdict(nodeId: number, partitions: PartitionRisks | undefined, quorum: QuorumRisk | undefined): RestartCheck {
  const reasons = [
    ...counted(partitions?.offline, 'would go offline'),
    ...counted(partitions?.underMinIsr, 'would have fewer in-sync replicas than min.insync.replicas'),
  ];
  const warnings = counted(
    partitions?.neverSafe,
    'cannot spare any replica: the replication factor is not above min.insync.replicas',
  );
  if (quorum !== undefined && quorum.remainingVoters.length < quorum.majority) {
    const { voters, remainingVoters, majority } = quorum;
    const numbers = `it needs ${majority} of ${voters.length} voters, and ${remainingVoters.length} would remain caught up`;
    (quorum.neverSafe ? warnings : reasons).push(`the quorum would lose its majority: ${numbers}`);
  }
  return { nodeId, safe: reasons.length === 0, reasons, warnings, ...partitions, ...(quorum && { quorum }) };
}

function counted(list: PartitionsAtRisk | undefined, what: string): string[] {
  if (list === undefined || list.count === 0) return [];
  return [`${list.count} ${list.count === 1 ? 'partition' : 'partitions'} ${what}`];
}
