import { layeredServerConfig, resolveTopicConfig, type ServerConfig } from '@milena/config-schema';
import { isInternalTopic, type MetadataImage } from '@milena/metadata';
import { failure, hasRemoteRecords, success, type Result, type Uuid } from '@milena/model';
import { TimeSlicer } from '@milena/platform';
import { backupRange, RESTORING_KEY, type PartitionBackup } from '@milena/recovery-points';
import { listObjects } from '@milena/remote-log';
import { TOPIC_DEFAULTS, topicDefaults, type BackupTopic, type MetadataBackup } from '../format/metadata-entries';
import { PURGED_PREFIX } from '../format/point-keys';
import { storeFailure } from '../store-failure';
import { hasObjects, listPartitions, withoutRolledBack } from './list-partitions';
import type { TopicsBackup } from './load-backup';
import type { RestorePass } from './restore-pass';
import { namesText } from './restore-report';
import { restorableConfig } from './restore-settings';

/** A topic of the backup, with what the recovery point and the listing add to it. */
export interface PlannedTopic extends Readonly<BackupTopic> {
  /** The id under which the backup has the topic. Only a restore into the running cluster gives it another `id`. */
  readonly sourceId: Uuid;
  readonly configs: ReadonlyMap<string, string>;
  /** Where the records come from. */
  readonly kind: PartitionBackup['kind'] | 'empty';
  /** The effective `retention.ms` and `retention.bytes` in this cluster. */
  readonly retentionMs: number;
  readonly retentionBytes: number;
  /** Whether `cleanup.policy` lets retention delete records. */
  readonly hasRetention: boolean;
  /** What the recovery point has, by partition index. Empty if the topic was not protected. */
  readonly backups: ReadonlyMap<number, PartitionBackup>;
  /** The partitions that have a backup, a remote log or objects, in ascending order. */
  readonly storedPartitions: readonly number[];
}

/** Plans topics of one backup. `warn` reports what their plans have changed. */
export class TopicPlanner {
  readonly #server: ServerConfig;
  /** The source's topic defaults that this cluster lacks. */
  readonly #inherited: readonly (readonly [string, string])[];
  readonly #changed: string[] = [];

  constructor(
    private readonly pass: RestorePass,
    private readonly backup: TopicsBackup,
  ) {
    const defaults = { type: 'BROKER', name: '' } as const;
    // A running cluster does not get the cluster-wide configs of the backup.
    const restored = pass.request.topic === '' ? backup.metadata.config(defaults) : [];
    const cluster = new Map([...restored, ...pass.image().config(defaults)]);
    this.#server = layeredServerConfig({ server: pass.config.server, cluster, broker: new Map() });
    const own = topicDefaults(this.#server);
    this.#inherited = [...restorableConfig(backup.metadata.config(TOPIC_DEFAULTS))].filter(
      ([key, text]) => own.has(key) && own.get(key) !== text,
    );
  }

  /** `listed` has the indexes of the partitions with objects below `topics/`. `lastConfigs` replace the backup's. */
  plan(topic: BackupTopic, listed: ReadonlySet<number>, lastConfigs?: ReadonlyMap<string, string>): PlannedTopic {
    const { request } = this.pass;
    const configs = restorableConfig(lastConfigs ?? this.backup.metadata.config({ type: 'TOPIC', name: topic.name }));
    configs.delete(RESTORING_KEY);
    const backups = this.backup.point?.partitions.get(topic.id) ?? new Map<number, PartitionBackup>();
    const [first] = backups.values();
    const isEnabled = resolveTopicConfig(configs, this.#server).boolean('remote.storage.enable');
    const ranges = [...topic.remoteLogs.values(), ...Array.from(backups.values(), backupRange)];
    const isTiered = first?.kind !== 'compacted' && (isEnabled || (listed.size > 0 && ranges.some(hasRemoteRecords)));
    if (isTiered !== isEnabled) {
      this.#changed.push(topic.name);
      configs.set('remote.storage.enable', `${isTiered}`);
      if (isTiered && configs.has('cleanup.policy'))
        configs.set('cleanup.policy', withoutCompaction(configs.get('cleanup.policy')));
      // Tiering has replaced compaction, without which retention would delete the latest values.
      if (!isTiered) configs.set('cleanup.policy', this.#policyAtPoint(topic.name));
    }
    for (const [key, text] of this.#inherited) {
      // A tiered topic does not inherit compaction.
      const isPolicy = isTiered && key === 'cleanup.policy';
      if (!configs.has(key)) configs.set(key, isPolicy ? withoutCompaction(text) : text);
    }
    const kind = isTiered ? 'tiered' : first?.kind === 'compacted' ? 'compacted' : 'empty';
    if (kind !== 'empty' && request.unlimitedRetention) configs.set('retention.ms', '-1').set('retention.bytes', '-1');
    // Partitions may have been added after the last backup.
    const added = isTiered ? [...listed].filter((index) => request.asOfMs === 0 || index < topic.partitionCount) : [];
    const stored = kind === 'empty' ? [] : [...added, ...backups.keys(), ...(isTiered ? topic.remoteLogs.keys() : [])];
    const storedPartitions = [...new Set(stored)].sort((left, right) => left - right);
    const partitionCount = Math.max(topic.partitionCount, (storedPartitions.at(-1) ?? 0) + 1);
    const config = resolveTopicConfig(configs, this.#server);
    const retention = {
      retentionMs: config.number('retention.ms'),
      retentionBytes: config.number('retention.bytes'),
      hasRetention: config.list('cleanup.policy').includes('delete'),
    };
    return { ...topic, sourceId: topic.id, partitionCount, configs, kind, ...retention, backups, storedPartitions };
  }

  #policyAtPoint(name: string): string {
    return this.backup.point?.metadata.config({ type: 'TOPIC', name }).get('cleanup.policy') ?? 'compact';
  }

  warn(): void {
    const { report } = this.pass;
    report.warnAbout(
      this.#inherited.map(([key, text]) => `${key}=${text}`),
      "The source's brokers had other topic defaults than this cluster's. Each topic that inherited one gets it as its own config",
    );
    report.warnAbout(
      this.#changed,
      'Tiering was turned on or off for these topics. They are restored with the former setting, under which the backup has their records',
    );
  }
}

/** Returns the topics of a backup, by name. */
export async function planTopics(pass: RestorePass, backup: TopicsBackup): Promise<Result<readonly PlannedTopic[]>> {
  const withObjects = await listPartitions(pass);
  if (!withObjects.ok) return withObjects;
  const markers = await listObjects({ store: pass.source, signal: pass.signal }, PURGED_PREFIX);
  if (!markers.ok) return storeFailure(markers.error);
  const planner = new TopicPlanner(pass, backup);
  const purged: string[] = [];
  const surviving: string[] = [];
  const topics: PlannedTopic[] = [];
  const slicer = new TimeSlicer(pass.platform);
  for (const topic of backup.metadata.topics.values()) {
    if (slicer.isDue()) await slicer.pause();
    if (isInternalTopic(topic.name) || topic.name === pass.config.server.string('schema.registry.topic')) continue;
    const listed = await withoutRolledBack(pass, { ...backup, topic }, withObjects.value.get(topic.id));
    if (!listed.ok) return listed;
    const isMarked = markers.value.has(PURGED_PREFIX + topic.id);
    const isStored = isMarked ? await hasObjects(pass, topic.id) : success(true);
    if (!isStored.ok) return isStored;
    if (isMarked) (isStored.value ? surviving : purged).push(topic.name);
    if (isStored.value) topics.push(planner.plan(topic, listed.value));
  }
  if (!pass.request.verify) {
    planner.warn();
    pass.report.warnAbout(purged, 'These topics were deleted and purged since, and are not restored');
    pass.report.warnAbout(
      surviving,
      'These topics were purged since, but are restored, because this store has their objects',
    );
    const untiered = topics.flatMap(({ id, name, kind }) =>
      kind !== 'tiered' && withObjects.value.has(id) ? [name] : [],
    );
    warnOfOtherObjects(pass, backup.metadata, { topicIds: [...withObjects.value.keys()], untiered });
  }
  return success(topics.sort((left, right) => (left.name < right.name ? -1 : 1)));
}

/** Fails if this cluster is the source of the backup, or has another topic with the name of one of its topics. */
export function checkTopicNames(image: MetadataImage, topics: readonly PlannedTopic[]): Result<void> {
  const conflicts: string[] = [];
  for (const { name, id } of topics) {
    const existing = image.topicByName(name);
    if (existing?.id === id && image.restore === undefined) {
      const message = `This cluster is the source of the backup, or a copy of it: it has the same topic '${name}'. Do not delete the topic, whose objects the backup needs. Restore into a newly formatted cluster.`;
      return failure('POLICY_VIOLATION', message);
    }
    if (existing !== undefined && existing.id !== id) conflicts.push(name);
  }
  if (conflicts.length === 0) return success(undefined);
  const message = `This cluster already has topics with names from the backup: ${namesText(conflicts)}. Delete them, and keep clients away until the restore is complete.`;
  return failure('POLICY_VIOLATION', message);
}

function withoutCompaction(cleanupPolicy = ''): string {
  return cleanupPolicy.includes('delete') ? 'delete' : '';
}

function warnOfOtherObjects(
  { report }: RestorePass,
  backup: MetadataBackup,
  { topicIds, untiered }: { readonly topicIds: readonly string[]; readonly untiered: readonly string[] },
): void {
  const unknown = topicIds.filter((id) => !backup.topics.has(id));
  const stay = 'Their objects are not restored, and stay in the source below topics/';
  report.warnAbout(untiered, `These topics were not tiered at the last backup, but have objects. ${stay}`);
  report.warnAbout(
    unknown.flatMap((id) => (backup.deletedTopics.has(id) ? [`${backup.deletedTopics.get(id)} (${id})`] : [])),
    `These topics had been deleted. ${stay}`,
  );
  report.warnAbout(
    unknown.filter((id) => !backup.deletedTopics.has(id)),
    `The topics with these ids are not in the backup, probably because they were created after it. ${stay}`,
  );
}
