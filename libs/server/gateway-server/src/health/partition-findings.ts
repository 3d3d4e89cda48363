import {
  isActiveBroker,
  offlinePartitionsByAwaitedBroker,
  UNCLEAN_ELECTION_HINT,
  type MetadataImage,
  type PartitionState,
} from '@milena/metadata';
import { NO_NODE } from '@milena/model';
import { partitionName, topicName } from '../requests/resource-name';
import { agreeing, named, type BrokerReports, type Finding } from './finding';

/** Maximum number of partitions that a health report names. */
export const AFFECTED_MAX = 100;
const MIN_ISR = 'min.insync.replicas';

/** The partitions that have one kind of problem. */
class Affected {
  count = 0;
  isAnyOnline = false;
  readonly names: string[] = [];
  readonly topics = new Set<string>();
  readonly #outOfSync = new Set<number>();

  add(topic: string, partition: number, { leader, replicas, isr, addingReplicas }: PartitionState): void {
    this.count += 1;
    this.isAnyOnline ||= leader !== NO_NODE;
    if (this.names.length < AFFECTED_MAX) this.names.push(partitionName({ topic, partition }));
    this.topics.add(topic);
    for (const id of replicas) if (!isr.includes(id) && !addingReplicas.includes(id)) this.#outOfSync.add(id);
  }

  /** The brokers whose replicas are missing from the ISRs, as `brokers 1 and 2`. */
  get brokers(): string {
    const ids = [...this.#outOfSync].sort((left, right) => left - right);
    return ids.length === 0 ? 'the target brokers of the reassignment' : named('broker', ids);
  }

  finding(code: Finding['code'], what: string, action: string): readonly Finding[] {
    if (this.count === 0) return [];
    const topics = [...this.topics].sort();
    const partitions = `${this.count} ${agreeing(this.count, 'partition', 'partitions')} of ${named('topic', topics)}`;
    const problem = `${partitions} ${agreeing(this.count, 'has', 'have')} ${what}`;
    return [{ code, problem, action, resources: topics.map(topicName) }];
  }
}

/** The partitions with a problem. A partition may be in several lists. */
export type AffectedPartitions = Readonly<Record<'offline' | 'underMinIsr' | 'underReplicated', Affected>>;

/** Finds the partitions that are offline, below `min.insync.replicas` or under-replicated. */
export function affectedPartitions(image: MetadataImage, reports: BrokerReports): AffectedPartitions {
  const found = { offline: new Affected(), underMinIsr: new Affected(), underReplicated: new Affected() };
  const minIsrOfLeader = brokerMinIsr(image, reports);
  for (const topic of image.topics()) {
    const ofTopic = image.configValue({ type: 'TOPIC', name: topic.name }, MIN_ISR);
    let partition = 0;
    for (const state of topic.partitions()) {
      const { leader, isr, replicas, addingReplicas } = state;
      const minIsr = ofTopic === undefined ? minIsrOfLeader(leader) : Number(ofTopic);
      if (leader === NO_NODE) found.offline.add(topic.name, partition, state);
      if (isr.length < Math.min(minIsr, replicas.length)) found.underMinIsr.add(topic.name, partition, state);
      // As in Kafka, a replica that a reassignment is still copying does not make a partition under-replicated.
      if (isr.length < replicas.length - addingReplicas.length) found.underReplicated.add(topic.name, partition, state);
      partition += 1;
    }
  }
  return found;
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

/** What to do about offline partitions. An awaited broker that is active lacks the log directory of its replica. */
function offlineAction(image: MetadataImage): string {
  const awaited = [...offlinePartitionsByAwaitedBroker(image).keys()];
  const stopped = awaited.filter((id) => !isActiveBroker(image.broker(id)));
  const running = awaited.filter((id) => isActiveBroker(image.broker(id)));
  const start = stopped.length === 0 ? '' : `Start ${named('broker', stopped)} with the same log directories. `;
  const restore =
    running.length === 0 ? '' : `Restore the failed or replaced log directories of ${named('broker', running)}. `;
  return `${start}${restore}As a last resort, if the disks are lost for good: ${UNCLEAN_ELECTION_HINT}.`;
}

/** Describes the affected partitions. */
export function partitionFindings(image: MetadataImage, found: AffectedPartitions): readonly Finding[] {
  const { offline, underMinIsr, underReplicated } = found;
  // A partition without a leader accepts no writes, whatever its min.insync.replicas.
  const workaround = underMinIsr.isAnyOnline
    ? ` To accept writes with fewer copies meanwhile, run \`milena config set topic TOPIC ${MIN_ISR}=1\`.`
    : '';
  const compacted = [...underReplicated.topics].filter((topic) => isCompacted(image, topic)).sort();
  const retained =
    compacted.length === 0
      ? ''
      : ` Tombstones and transaction markers pile up in ${named('topic', compacted)} until these replicas are back or reassigned.`;
  return [
    ...offline.finding(
      'PARTITIONS_OFFLINE',
      'no leader, so clients can neither produce nor consume.',
      offlineAction(image),
    ),
    ...underMinIsr.finding(
      'PARTITIONS_UNDER_MIN_ISR',
      `fewer in-sync replicas than ${MIN_ISR}, so producers with acks=all are rejected.`,
      `Bring the replicas on ${underMinIsr.brokers} back in sync.${workaround}`,
    ),
    ...underReplicated.finding(
      'PARTITIONS_UNDER_REPLICATED',
      `replicas that are not in sync, on ${underReplicated.brokers}.`,
      'Restart no other broker until the replicas have caught up. ' +
        `If a running broker does not catch up, check its log, its disk and its connection to the leaders.${retained}`,
    ),
  ];
}
