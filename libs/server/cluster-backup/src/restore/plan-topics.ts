import { layeredServerConfig, resolveTopicConfig } from '@milena/config-schema';
import { isInternalTopic } from '@milena/metadata';
import { failure, hasRemoteRecords, success, type Result } from '@milena/model';
import { TimeSlicer } from '@milena/platform';
import { TOPIC_DEFAULTS, topicDefaults, type BackupTopic, type MetadataBackup } from '../format/metadata-entries';
import { listPartitions } from './list-partitions';
import type { RestorePass } from './restore-pass';
import { namesText } from './restore-report';
import { restorableConfig } from './restore-settings';

/** A topic of the backup, with what the listing adds to it. */
export interface PlannedTopic extends Readonly<BackupTopic> {
  readonly configs: ReadonlyMap<string, string>;
  readonly isTiered: boolean;
  /** The effective `retention.ms` in this cluster. */
  readonly retentionMs: number;
  /** The partitions that have objects, or had a remote log at the time of the backup, in ascending order. */
  readonly remotePartitions: readonly number[];
}

/** Returns the topics to restore, by name. Fails if this cluster has another topic with one of their names. */
export async function planTopics(pass: RestorePass, backup: MetadataBackup): Promise<Result<readonly PlannedTopic[]>> {
  const { config, report, request } = pass;
  const withObjects = await listPartitions(pass);
  if (!withObjects.ok) return withObjects;
  const image = pass.image();
  const defaults = { type: 'BROKER', name: '' } as const;
  const cluster = new Map([...backup.config(defaults), ...image.config(defaults)]);
  const server = layeredServerConfig({ server: config.server, cluster, broker: new Map() });
  const own = topicDefaults(server);
  const inherited = [...restorableConfig(backup.config(TOPIC_DEFAULTS))].filter(
    ([key, text]) => own.has(key) && own.get(key) !== text,
  );
  const topics: PlannedTopic[] = [];
  const conflicts: string[] = [];
  const untiered: string[] = [];
  const retained: string[] = [];
  const slicer = new TimeSlicer(pass.platform);
  for (const topic of backup.topics.values()) {
    const { name, id } = topic;
    if (slicer.isDue()) await slicer.pause();
    if (isInternalTopic(name) || name === config.server.string('schema.registry.topic')) continue;
    const existing = image.topicByName(name);
    if (existing?.id === id && image.restore === undefined) {
      const message = `This cluster is the source of the backup, or a copy of it: it has the same topic '${name}'. Do not delete the topic, whose objects the backup needs. Restore into a newly formatted cluster.`;
      return failure('POLICY_VIOLATION', message);
    }
    if (existing !== undefined && existing.id !== id) conflicts.push(name);
    const configs = restorableConfig(backup.config({ type: 'TOPIC', name }));
    const isEnabled = resolveTopicConfig(configs, server).boolean('remote.storage.enable');
    const isRetained = !isEnabled && withObjects.value.has(id) && [...topic.remoteLogs.values()].some(hasRemoteRecords);
    if (isRetained) {
      retained.push(name);
      configs.set('remote.storage.enable', 'true');
      if (configs.has('cleanup.policy'))
        configs.set('cleanup.policy', withoutCompaction(configs.get('cleanup.policy')));
    }
    const isTiered = isEnabled || isRetained;
    for (const [key, text] of inherited) {
      // A tiered topic does not inherit compaction.
      const isPolicy = isTiered && key === 'cleanup.policy';
      if (!configs.has(key)) configs.set(key, isPolicy ? withoutCompaction(text) : text);
    }
    if (isTiered && request.unlimitedRetention) configs.set('retention.ms', '-1').set('retention.bytes', '-1');
    const listed = withObjects.value.get(id) ?? [];
    if (!isTiered && withObjects.value.has(id)) untiered.push(name);
    const remotePartitions = isTiered ? [...new Set([...listed, ...topic.remoteLogs.keys()])] : [];
    remotePartitions.sort((left, right) => left - right);
    // Partitions may have been added after the last backup.
    const partitionCount = Math.max(topic.partitionCount, (remotePartitions.at(-1) ?? 0) + 1);
    const retentionMs = resolveTopicConfig(configs, server).number('retention.ms');
    topics.push({ ...topic, partitionCount, configs, isTiered, retentionMs, remotePartitions });
  }
  if (conflicts.length > 0) {
    const message = `This cluster already has topics with names from the backup: ${namesText(conflicts)}. Delete them, and keep clients away until the restore is complete.`;
    return failure('POLICY_VIOLATION', message);
  }
  report.warnAbout(
    inherited.map(([key, text]) => `${key}=${text}`),
    "The source's brokers had other topic defaults than this cluster's. Each topic that inherited one gets it as its own config",
  );
  report.warnAbout(
    retained,
    'Tiering was turned off for these topics, but their remote logs had stayed. They are restored as tiered, without compaction',
  );
  warnOfOtherObjects(pass, backup, { topicIds: [...withObjects.value.keys()], untiered });
  return success(topics.sort((left, right) => (left.name < right.name ? -1 : 1)));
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
