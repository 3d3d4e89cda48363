import type { MetadataImage, MetadataRecord, PartitionState } from '@milena/metadata';
import { NO_NODE } from '@milena/model';
import { configured, configuredMinIsr } from '../configured';
import type { UncleanElectionRequests } from './unclean-election-requests';
import type { World } from '../world';

const UNCLEAN_KEY = 'unclean.leader.election.enable';
const ELR_FEATURE = 'eligible.leader.replicas.version';

/**
 * Checks the committed changes to partitions.
 *
 * - P8: the ISR and the ELR are disjoint subsets of the replicas, the leader is in the ISR, and the ELR is empty when
 * the ISR has at least `min.insync.replicas` members.
 * - P11: a new leader comes from the ISR or the ELR, unless the topic allows unclean elections or an operator requested
 * one; then the leader is marked RECOVERING. So is a leader that is chosen from all replicas once the ISR and the ELR
 * are empty. P1 and P10 check that the comparison of their logs (decision 35) chose the right replica.
 * - P13: a fenced broker leads no partition.
 */
export class PartitionRules {
  constructor(
    private readonly world: World,
    private readonly demands: UncleanElectionRequests,
  ) {}

  /** Checks P8 and P11 for one record of a batch, given the metadata before and after the batch. */
  checkChange(record: MetadataRecord, before: MetadataImage, after: MetadataImage): void {
    if (record.type !== 'PartitionRecord' && record.type !== 'PartitionChangeRecord') return;
    const { topicId, partitionId: partition } = record;
    const topicName = after.topicById(topicId)?.name;
    const now = after.partition(topicId, partition);
    if (now === undefined || topicName === undefined) return;
    this.#checkSets(`${topicName}-${partition}`, now);
    this.#checkEligible(`${topicName}-${partition}`, now, after, topicName);
    const was = before.partition(topicId, partition);
    if (now.isr.some((id) => was?.isr.includes(id) === false && was.replicas.includes(id))) {
      this.world.mark('a replica rejoined the ISR');
    }
    if (now.isr.length < Math.min(configuredMinIsr(after, topicName), now.replicas.length)) {
      this.world.mark('an ISR was too small to acknowledge anything');
    }
    if (was === undefined || now.leader === NO_NODE || now.leader === was.leader) return;
    this.#checkElection({ topicName, partition, was, now, after });
  }

  /** Checks P13 for the partitions that a batch changes, or for all partitions if it changes a broker. */
  checkLeaders(records: readonly MetadataRecord[], image: MetadataImage): void {
    if (records.some(({ type }) => BROKER_CHANGES.has(type))) return this.#checkAllLeaders(image);
    for (const record of records) {
      if (record.type !== 'PartitionRecord' && record.type !== 'PartitionChangeRecord') continue;
      const topic = image.topicById(record.topicId);
      const leader = topic?.partition(record.partitionId)?.leader;
      if (topic === undefined || leader === undefined) continue;
      this.#checkLeader(image, { name: topic.name, index: record.partitionId, leader });
    }
  }

  /** Checks P13 for all partitions. */
  #checkAllLeaders(image: MetadataImage): void {
    for (const topic of image.topics()) {
      let index = 0;
      for (const { leader } of topic.partitions())
        this.#checkLeader(image, { name: topic.name, index: index++, leader });
    }
  }

  #checkLeader(image: MetadataImage, { name, index, leader }: { name: string; index: number; leader: number }): void {
    if (leader === NO_NODE || image.broker(leader)?.fenced === false) return;
    this.world.report('P13 fenced brokers lead nothing', `${name}-${index} is led by ${leader}`);
  }

  #checkElection({ topicName, partition, was, now, after }: Election): void {
    if ([...was.isr, ...was.elr].includes(now.leader)) {
      if (!was.isr.includes(now.leader)) this.world.mark('a leader was elected from the ELR');
      return;
    }
    if (isReassignmentHandover(was, now)) return this.world.mark('a reassignment took the leader away');
    if (isMaintenanceHandover(was, now, after)) return;
    const were = `the ISR was ${was.isr.join(', ') || 'empty'}, the ELR ${was.elr.join(', ') || 'empty'}`;
    const text = `${topicName}-${partition} is led by ${now.leader}; ${were}`;
    const isLeaderless = was.leader === NO_NODE && was.isr.length + was.elr.length === 0;
    const isCompared = isLeaderless && now.replicas.every((id) => after.broker(id)?.fenced === false);
    if (isCompared) this.world.mark('a leader was found by comparing logs');
    const isPermitted =
      isCompared || configured(after, topicName, UNCLEAN_KEY) === 'true' || this.demands.covers(topicName, partition);
    if (!isPermitted) this.world.report('P11 clean election', text);
    else if (now.leaderRecoveryState !== 'RECOVERING')
      this.world.report('P11 unclean leaders are marked RECOVERING', text);
    else this.world.mark('a leader was elected uncleanly');
  }

  #checkSets(name: string, { replicas, isr, elr, leader }: PartitionState): void {
    const nonReplicas = [...isr, ...elr].filter((id) => !replicas.includes(id));
    const twice = elr.filter((id) => isr.includes(id));
    const isLeaderInSync = leader === NO_NODE || isr.includes(leader);
    if (isr.length === 1 && replicas.length > 1) this.world.mark('an ISR shrank to one replica');
    if (leader === NO_NODE) this.world.mark('a partition was left without a leader');
    if (nonReplicas.length === 0 && twice.length === 0 && isLeaderInSync) return;
    const text = `replicas ${replicas.join(',')} isr ${isr.join(',')} elr ${elr.join(',')} leader ${leader}`;
    this.world.report('P8 valid ISR and ELR', `${name}: ${text}`);
  }

  #checkEligible(name: string, { replicas, isr, elr }: PartitionState, after: MetadataImage, topic: string): void {
    if (elr.length === 0) return;
    const minIsr = Math.min(configuredMinIsr(after, topic), replicas.length);
    if (isr.length < minIsr && after.featureLevel(ELR_FEATURE) > 0) return;
    const text = `the ELR must be empty but is ${elr.join(',')} (ISR ${isr.join(',')}, min ISR ${minIsr})`;
    this.world.report('P8 valid ISR and ELR', `${name}: ${text}`);
  }
}

/**
 * Whether the old leader itself added the new leader to the ISR: the AlterPartition request that completes a
 * reassignment also removes the old leader, in the same record.
 */
function isReassignmentHandover(was: PartitionState, now: PartitionState): boolean {
  const isCompleted = was.addingReplicas.length + was.removingReplicas.length > 0 && now.removingReplicas.length === 0;
  return isCompleted && was.removingReplicas.includes(was.leader) && was.replicas.includes(now.leader);
}

/**
 * Whether a leader in maintenance mode itself added the new leader to the ISR: the AlterPartition request that gives it
 * a successor also ends its leadership, in the same record. Unlike an unclean election, that keeps it in the ISR.
 */
function isMaintenanceHandover(was: PartitionState, now: PartitionState, after: MetadataImage): boolean {
  const isClean = now.isr.includes(was.leader) && now.leaderRecoveryState === 'RECOVERED';
  return isClean && after.brokerMode(was.leader)?.mode === 'MAINTENANCE' && was.replicas.includes(now.leader);
}

interface Election {
  readonly topicName: string;
  readonly partition: number;
  readonly was: PartitionState;
  readonly now: PartitionState;
  readonly after: MetadataImage;
}

const BROKER_CHANGES: ReadonlySet<MetadataRecord['type']> = new Set([
  'RegisterBrokerRecord',
  'FenceBrokerRecord',
  'BrokerRegistrationChangeRecord',
  'UnregisterBrokerRecord',
]);
