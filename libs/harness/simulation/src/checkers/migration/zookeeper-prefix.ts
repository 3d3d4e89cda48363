import { aclKey, imageRecords, type MetadataImage, type MetadataRecord, type PartitionRecord } from '@milena/metadata';
import { NO_NODE } from '@milena/model';
import type { World } from '../../world';
import type { WrittenPartitions } from '../zookeeper-mode/written-partitions';

const INVARIANT = 'M1 ZooKeeper holds a prefix';

/** The metadata that ZooKeeper stores, as one text per topic, partition, config, ACL, quota and so on. */
type StoredValues = ReadonlyMap<string, string>;

/**
 * Checks M1 for one attempt of a migration: ZooKeeper holds a prefix of the committed changes. It has every change up to
 * the offset in /migration and nothing uncommitted, so each of its values must occur in a committed image from that
 * offset on. The values may come from different images, because a change can take several multis.
 */
export class ZookeeperPrefix {
  /** The committed images since the load, oldest first. */
  readonly #history: { readonly offset: number; readonly values: StoredValues }[] = [];
  /** The committed leaders, by partition and partition epoch; undefined where the load has cleared the leader. */
  readonly #leaders = new Map<string, number | undefined>();

  constructor(
    private readonly world: World,
    private readonly written: Pick<WrittenPartitions, 'state'>,
  ) {}

  /** Records a committed image. The first one is the result of the load. */
  committed(image: MetadataImage): void {
    const isLoad = this.#history.length === 0;
    for (const [key, { leader }] of partitionsOf(image)) {
      if (!this.#leaders.has(key)) this.#leaders.set(key, isLoad && leader === NO_NODE ? undefined : leader);
    }
    if (isLoad) this.#history.push({ offset: -Infinity, values: this.#beforeLoad(image) });
    this.#history.push({ offset: image.provenance.offset, values: storedValues(image) });
  }

  /** The load removes restarted brokers from the ISRs. ZooKeeper has those ISRs until /migration has the load's offset. */
  #beforeLoad(image: MetadataImage): StoredValues {
    const former = [...partitionsOf(image)].flatMap(([, record]) => {
      const { topicId, partitionId, partitionEpoch, isr } = record;
      if (this.written.state(topicId, partitionId, partitionEpoch) !== undefined) return [];
      const stored = this.written.state(topicId, partitionId, partitionEpoch - 1)?.isr;
      if (stored === undefined || !isr.every((id) => stored.includes(id))) return [];
      return storedEntries({ ...record, isr: stored, partitionEpoch: partitionEpoch - 1 });
    });
    return new Map([...storedValues(image), ...former]);
  }

  /** Checks the metadata in ZooKeeper, which claims to have all records up to and including `offset`. */
  check(inZookeeper: MetadataImage, offset: number): void {
    const first = this.#history.findLastIndex((image) => image.offset <= offset);
    const allowed = this.#history.slice(Math.max(0, first));
    const [oldest] = allowed;
    if (oldest === undefined) return;
    const stored = storedValues(inZookeeper);
    for (const key of new Set([...stored.keys(), ...oldest.values.keys()])) {
      if (allowed.some(({ values }) => values.get(key) === stored.get(key))) continue;
      const committed = new Set(allowed.map(({ values }) => values.get(key) ?? 'nothing'));
      const text = `ZooKeeper has ${stored.get(key) ?? 'nothing'} for ${key}; from offset ${oldest.offset} on, the log has`;
      return this.world.report(INVARIANT, `${text} ${[...committed].join(', then ')}`);
    }
    this.#checkLeaders(inZookeeper);
  }

  /** Reads the leaders from the znodes, because `inZookeeper` lacks those that have restarted or have left ZooKeeper. */
  #checkLeaders(inZookeeper: MetadataImage): void {
    for (const [key, { topicId, partitionId, partitionEpoch }] of partitionsOf(inZookeeper)) {
      const stored = this.written.state(topicId, partitionId, partitionEpoch)?.leader;
      const committed = this.#leaders.get(key);
      if (stored === undefined || committed === undefined || stored === committed) continue;
      this.world.report(INVARIANT, `ZooKeeper has leader ${stored} for ${key}, but the log has ${committed}`);
    }
  }
}

/** Whether two images agree in everything that ZooKeeper stores. */
export function isStoredAlike(left: MetadataImage, right: MetadataImage): boolean {
  const values = storedValues(left);
  const others = storedValues(right);
  return values.size === others.size && [...values].every(([key, value]) => others.get(key) === value);
}

function* partitionsOf(image: MetadataImage): Iterable<readonly [key: string, record: PartitionRecord]> {
  for (const record of imageRecords(image)) {
    if (record.type === 'PartitionRecord')
      yield [`${record.topicId}-${record.partitionId} in partition epoch ${record.partitionEpoch}`, record];
  }
}

function storedValues(image: MetadataImage): StoredValues {
  return new Map([...imageRecords(image)].flatMap(storedEntries));
}

function storedEntries(record: MetadataRecord): readonly (readonly [key: string, value: string])[] {
  if (record.type === 'TopicRecord') return [[`topic ${record.name}`, record.topicId]];
  if (record.type === 'AccessControlEntryRecord') return [[`ACL ${aclKey(record)}`, 'the ACL']];
  if (record.type === 'ProducerIdsRecord' && record.nextProducerId > 0)
    return [['the next producer id', `${record.nextProducerId}`]];
  if (record.type === 'ClientQuotaRecord')
    return [[`${record.key} ${JSON.stringify(record.entity)}`, `${record.value}`]];
  if (record.type === 'ConfigRecord') return [[`${record.name} of "${record.resourceName}"`, `${record.value}`]];
  if (record.type !== 'PartitionRecord') return [];
  const { topicId, partitionId, replicas, addingReplicas, removingReplicas, isr, leaderEpoch, partitionEpoch } = record;
  return [
    [`the replicas of ${topicId}-${partitionId}`, JSON.stringify({ replicas, addingReplicas, removingReplicas })],
    [`the state of ${topicId}-${partitionId}`, JSON.stringify({ isr, leaderEpoch, partitionEpoch })],
  ];
}
