import { partitionName, topicName } from '@milena/admin-api';
import {
  awaitedBrokers,
  hasPartitionProblem,
  machineLookup,
  isActiveBroker,
  UNCLEAN_ELECTION_HINT,
  type MetadataImage,
  type PartitionProblem,
} from '@milena/metadata';
import { NO_NODE } from '@milena/model';
import { agreeing, named, partitionsOf, type BrokerReports, type Finding } from './finding';
import { replicaCause } from './replica-cause';

/** Maximum number of partitions that a health report names. */
export const AFFECTED_MAX = 100;
const MIN_ISR = 'min.insync.replicas';

/** A replica that a partition lacks. */
interface MissingReplica {
  readonly brokerId: number;
  readonly cause: Finding['cause'];
}

/** The partitions that have the same problem for the same cause. */
interface Group {
  readonly cause: Finding['cause'];
  count: number;
  readonly topics: Set<string>;
  readonly brokerIds: Set<number>;
}

/** The partitions that have one kind of problem. */
class Affected {
  count = 0;
  readonly names: string[] = [];
  readonly #groups = new Map<Finding['cause'], Group>();

  /** Counts a partition as Kafka's metrics do, even if a more severe finding reports it. */
  add(topic: string, partition: number): void {
    this.count += 1;
    if (this.names.length < AFFECTED_MAX) this.names.push(partitionName({ topic, partition }));
  }

  /** Reports a partition in the group of each cause among `missing`, or in the group without a cause if there is none. */
  report(topic: string, missing: readonly MissingReplica[]): void {
    for (const cause of missing.length === 0 ? [undefined] : new Set(missing.map((replica) => replica.cause))) {
      const group = this.#groups.get(cause) ?? { cause, count: 0, topics: new Set(), brokerIds: new Set() };
      this.#groups.set(cause, group);
      group.count += 1;
      group.topics.add(topic);
      for (const replica of missing) if (replica.cause === cause) group.brokerIds.add(replica.brokerId);
    }
  }

  /** Returns one finding for each cause. `describe` gives the words after `3 partitions of topic a have`, and the action. */
  findings(code: Finding['code'], describe: (group: Group) => readonly [what: string, action: string]): Finding[] {
    return [...this.#groups].map(([cause, group]) => {
      const [what, action] = describe(group);
      const topics = [...group.topics].sort();
      const problem = `${partitionsOf(group.count, topics)} ${agreeing(group.count, 'has', 'have')} ${what}`;
      return { code, problem, action, resources: topics.map(topicName), ...(cause && { cause }) };
    });
  }
}

/** The partitions with a problem. A partition may be in several lists. */
export type AffectedPartitions = Readonly<Record<'offline' | 'underMinIsr' | 'underReplicated', Affected>>;

/**
 * Finds the partitions that are offline, below `min.insync.replicas` or under-replicated. Each missing replica is reported
 * once, with the most severe problem that it causes.
 */
export function affectedPartitions(image: MetadataImage, reports: BrokerReports): AffectedPartitions {
  const found = { offline: new Affected(), underMinIsr: new Affected(), underReplicated: new Affected() };
  const minIsrOfTopic = effectiveMinIsr(image, reports);
  const machineOf = machineLookup(image);
  for (const topic of image.topics()) {
    const minIsrOf = minIsrOfTopic(topic.name);
    let partition = -1;
    for (const state of topic.partitions()) {
      partition += 1;
      const { leader, isr, replicas, addingReplicas } = state;
      if (leader !== NO_NODE && isr.length === replicas.length) continue;
      const minIsr = Math.min(minIsrOf(leader), replicas.length);
      const has = (problem: PartitionProblem) => hasPartitionProblem(problem, state, minIsr, machineOf);
      const missing = (ids: readonly number[]) =>
        ids.map((brokerId) => ({ brokerId, cause: replicaCause(image, reports, state, brokerId) }));
      if (has('under-min-isr')) found.underMinIsr.add(topic.name, partition);
      if (has('under-replicated')) found.underReplicated.add(topic.name, partition);
      if (has('offline')) {
        // No replica can catch up without a leader, so this is the partition's only finding.
        found.offline.add(topic.name, partition);
        found.offline.report(topic.name, blamed(missing(awaitedBrokers(image, state)), 1));
        continue;
      }
      const outOfSync = missing(replicas.filter((id) => !isr.includes(id) && !addingReplicas.includes(id)));
      const needed = has('under-min-isr') ? blamed(outOfSync, Math.max(1, minIsr - isr.length)) : undefined;
      if (needed !== undefined) found.underMinIsr.report(topic.name, needed);
      const others = outOfSync.filter(({ brokerId }) => !needed?.some((each) => each.brokerId === brokerId));
      if (has('under-replicated') && others.length > 0) found.underReplicated.report(topic.name, others);
    }
  }
  return found;
}

/** Returns a function that gives the `min.insync.replicas` that a leader applies to a topic. */
export function effectiveMinIsr(
  image: MetadataImage,
  reports: BrokerReports,
): (topic: string) => (leader: number) => number {
  const ofLeader = brokerMinIsr(image, reports);
  return (name) => {
    const ofTopic = image.configValue({ type: 'TOPIC', name }, MIN_ISR);
    return ofTopic === undefined ? ofLeader : () => Number(ofTopic);
  };
}

/**
 * Attributes a problem that ends when `needed` of the missing replicas are back. Known causes explain it only if fixing them
 * brings back that many.
 */
function blamed(missing: readonly MissingReplica[], needed: number): readonly MissingReplica[] {
  const explained = missing.filter(({ cause }) => cause !== undefined);
  return explained.length >= needed ? explained : missing.map(({ brokerId }) => ({ brokerId, cause: undefined }));
}

/**
 * Returns a function that gives the `min.insync.replicas` that a leader applies to topics without their own. For a leader
 * that has not reported its file's value, the highest value of the other brokers counts.
 */
function brokerMinIsr(image: MetadataImage, reports: BrokerReports): (leader: number) => number {
  const dynamic = (name: string) => image.configValue({ type: 'BROKER', name }, MIN_ISR);
  const highest = Math.max(1, ...[...reports.values()].map(({ minInsyncReplicas }) => minInsyncReplicas));
  const of = (id: number) => Number(dynamic(`${id}`) ?? dynamic('') ?? reports.get(id)?.minInsyncReplicas ?? highest);
  const byBroker = new Map(image.brokers().map(({ id }) => [id, of(id)]));
  const otherwise = of(NO_NODE);
  return (leader) => byBroker.get(leader) ?? otherwise;
}

function isCompacted(image: MetadataImage, topic: string): boolean {
  const policy =
    image.configValue({ type: 'TOPIC', name: topic }, 'cleanup.policy') ??
    image.configValue({ type: 'BROKER', name: '' }, 'log.cleanup.policy');
  return policy?.includes('compact') === true;
}

const sortedIds = ({ brokerIds }: Group): readonly number[] => [...brokerIds].sort((left, right) => left - right);

/** The brokers whose replicas are missing from the ISRs, as `brokers 1 and 2`. */
function outOfSyncBrokers(group: Group): string {
  return group.brokerIds.size === 0 ? 'the target brokers of the reassignment' : named('broker', sortedIds(group));
}

/** What to do about offline partitions. An awaited broker that is active lacks the log directory of its replica. */
function offlineAction(image: MetadataImage, awaited: readonly number[]): string {
  const stopped = awaited.filter((id) => !isActiveBroker(image.broker(id)));
  const running = awaited.filter((id) => isActiveBroker(image.broker(id)));
  const start = stopped.length === 0 ? '' : `Start ${named('broker', stopped)} with the same log directories. `;
  const restore =
    running.length === 0 ? '' : `Restore the failed or replaced log directories of ${named('broker', running)}. `;
  return `${start}${restore}As a last resort, if the disks are lost for good: ${UNCLEAN_ELECTION_HINT}.`;
}

function underMinIsrAction(image: MetadataImage, group: Group): string {
  const lastResort =
    'As a last resort, if writes cannot wait and you accept that one more failure loses acknowledged records, run ' +
    `\`milena config set topic TOPIC ${MIN_ISR}=1\`, and undo it afterwards.`;
  return `Bring the replicas on ${outOfSyncBrokers(group)} back in sync. ${underReplicatedAction(image, group)} ${lastResort}`;
}

function underReplicatedAction(image: MetadataImage, { topics, cause }: Group): string {
  const compacted = [...topics].filter((topic) => isCompacted(image, topic)).sort();
  const search =
    cause === undefined
      ? ' If a running broker does not catch up, check its log, its disk and its connection to the leaders.'
      : '';
  const retained =
    compacted.length === 0
      ? ''
      : ` Tombstones and transaction markers pile up in ${named('topic', compacted)} until these replicas are back or reassigned.`;
  return `Restart no other broker until the replicas have caught up.${search}${retained}`;
}

/** Describes the affected partitions, with one finding for each problem and cause. */
export function partitionFindings(image: MetadataImage, found: AffectedPartitions): readonly Finding[] {
  return [
    ...found.offline.findings('PARTITIONS_OFFLINE', (group) => [
      'no leader, so clients can neither produce nor consume.',
      offlineAction(image, sortedIds(group)),
    ]),
    ...found.underMinIsr.findings('PARTITIONS_UNDER_MIN_ISR', (group) => [
      `fewer in-sync replicas than ${MIN_ISR}, so producers with acks=all are rejected.`,
      underMinIsrAction(image, group),
    ]),
    ...found.underReplicated.findings('PARTITIONS_UNDER_REPLICATED', (group) => [
      `replicas that are not in sync, on ${outOfSyncBrokers(group)}.`,
      underReplicatedAction(image, group),
    ]),
  ];
}
