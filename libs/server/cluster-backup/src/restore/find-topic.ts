import type { TopicDefinition } from '@milena/metadata';
import { failure, success, type Result } from '@milena/model';
import { listBackups, parseBackupKey } from '../format/backup-keys';
import { MetadataBackup, type BackupTopic } from '../format/metadata-entries';
import { pointTimeMs, pointTimeText } from '../format/point-keys';
import { completePoint, type KnownTopic, type PointCatalog } from '../points/point-catalog';
import { storeFailure } from '../store-failure';
import { hasObjects } from './list-partitions';
import { keysOf, loadPoint, type TopicsBackup } from './load-backup';
import { readNewest } from './read-newest';
import type { RestorePass } from './restore-pass';
import { namesText } from './restore-report';

/** A topic, and the backup that describes it. */
interface FoundTopic extends TopicsBackup {
  readonly topic: BackupTopic;
  /** The topic's last configs, which replace those of `metadata`. */
  readonly configs?: ReadonlyMap<string, string>;
}

/** Finds the topic of a topic restore: as the requested point has it, or else as it was last defined. */
export async function findTopic(pass: RestorePass, catalog: PointCatalog): Promise<Result<FoundTopic>> {
  const refreshed = await catalog.refresh({ rereads: true });
  if (!refreshed.ok) return refreshed;
  if (pass.request.asOfMs > 0) return findInPoint(pass, catalog, undefined);
  const known = await chooseTopic(pass, catalog);
  if (!known.ok) return known;
  const checked = await checkLaterPoints(pass, catalog, known.value?.lastPoint ?? '');
  if (!checked.ok) return checked;
  if (known.value === undefined) {
    const message = `The backup has no records of topic '${pass.request.topic}'. \`milena backup status\` lists the deleted topics that it has.`;
    return failure('RESOURCE_NOT_FOUND', message);
  }
  const definition = catalog.lastDefinition(known.value.topicId);
  const found = await (known.value.lastPoint === undefined
    ? findWithoutPoint(pass, known.value, definition)
    : findInPoint(pass, catalog, known.value));
  if (!found.ok || definition === undefined) return found;
  const { partitionCount, replicationFactor, configs } = definition;
  const topic = { ...found.value.topic, partitionCount, replicationFactor };
  return success({ ...found.value, topic, configs: new Map(Object.entries(configs)) });
}

/** Chooses the deleted topic with the requested name and id, or else the live one. */
async function chooseTopic(pass: RestorePass, catalog: PointCatalog): Promise<Result<KnownTopic | undefined>> {
  const { topic: name, topicId } = pass.request;
  const isRequested = (each: KnownTopic): boolean => each.name === name && [each.topicId, ''].includes(topicId);
  const deleted: KnownTopic[] = [];
  for (const each of catalog.deletedTopics({ includesPurged: true }).filter(isRequested)) {
    const isStored = catalog.purged.has(each.topicId) ? await hasObjects(pass, each.topicId) : success(true);
    if (!isStored.ok) return isStored;
    if (isStored.value) deleted.push(each);
  }
  // A client often creates a deleted topic again, and the operator deletes that one to make room for the restore.
  if (deleted.length > 1) {
    const choices = deleted.map(
      ({ topicId: id, lastPoint }) => `${lastPoint === undefined ? 'none' : pointTimeText(lastPoint)} (${id})`,
    );
    const message = `The backup has ${deleted.length} deleted topics '${name}'; a client may have created it again. Choose one with --topic-id. Their last recovery points and ids: ${namesText(choices)}.`;
    return failure('POLICY_VIOLATION', message);
  }
  const live = catalog.topic(pass.image().topicByName(name)?.id ?? '');
  return success(deleted[0] ?? (live !== undefined && isRequested(live) ? live : undefined));
}

/** A point after `lastPoint` that the catalog could not read may have more of the topic: it is an error or a data loss. */
async function checkLaterPoints(pass: RestorePass, catalog: PointCatalog, lastPoint: string): Promise<Result<void>> {
  const unread = [...catalog.unread, ...unlistedPoints(catalog, [completePoint(pass.image())])];
  const later = await loadPoint(
    pass,
    unread.filter((name) => name > lastPoint),
  );
  if (!later.ok) return later;
  if (later.value === undefined) return success(undefined);
  const message = `The recovery point of ${pointTimeText(later.value.name)} has only just become readable. Repeat the restore.`;
  return failure('KAFKA_STORAGE_ERROR', message);
}

/** Returns the `expected` points that the store lacks. An attempt to read them reports their loss. */
function unlistedPoints({ names }: PointCatalog, expected: readonly (string | undefined)[]): readonly string[] {
  return [...new Set(expected)].flatMap((name) => (name === undefined || names.includes(name) ? [] : [name]));
}

/** Reads the last point of `known`, or else the point of the requested time. */
async function findInPoint(
  pass: RestorePass,
  catalog: PointCatalog,
  known: KnownTopic | undefined,
): Promise<Result<FoundTopic>> {
  const { topic: name } = pass.request;
  const topicId = known?.topicId ?? pass.request.topicId;
  const names = [...catalog.names, ...unlistedPoints(catalog, [known?.lastPoint, completePoint(pass.image())])];
  const point = await loadPoint(pass, names.filter((each) => each <= (known?.lastPoint ?? each)).sort());
  if (!point.ok) return point;
  const topics = [...(point.value?.metadata.topics.values() ?? [])];
  const topic = topics.find((each) => each.name === name && [each.id, ''].includes(topicId));
  if (point.value === undefined || topic === undefined)
    return failure('RESOURCE_NOT_FOUND', `The recovery point has no topic '${name}'.`);
  const isStored = catalog.purged.has(topic.id) ? await hasObjects(pass, topic.id) : success(true);
  if (!isStored.ok) return isStored;
  if (!isStored.value) return failure('RESOURCE_NOT_FOUND', `The deleted topic '${name}' was purged.`);
  return success({ topic, metadata: point.value.metadata, timeMs: pointTimeMs(point.value.name), point: point.value });
}

/** A tiered topic that has lived between two points is in a recent upload of the metadata, at best. */
async function findWithoutPoint(
  pass: RestorePass,
  { topicId: id, name }: KnownTopic,
  definition: TopicDefinition | undefined,
): Promise<Result<FoundTopic>> {
  const { source, signal, cipher, report, platform } = pass;
  const create = (): MetadataBackup => new MetadataBackup(cipher !== undefined);
  const listing = await listBackups(source, signal);
  if (!listing.ok) return storeFailure(listing.error);
  for (const key of keysOf(listing.value, 'metadata')) {
    const upload = await readNewest(pass, [key], create);
    if (!upload.ok) return upload;
    const topic = upload.value?.content.topics.get(id);
    if (upload.value !== undefined && topic !== undefined)
      return success({
        topic,
        metadata: upload.value.content,
        timeMs: parseBackupKey(key)?.timeMs ?? 0,
        point: undefined,
      });
  }
  if (definition === undefined)
    report.warn(
      `The backup has the records of topic '${name}', but not its definition. It gets retention.ms=-1 and default configs, and may lack partitions that were empty.`,
    );
  const metadata = create();
  const entries = new Map([
    ['remote.storage.enable', 'true'],
    ['cleanup.policy', 'delete'],
    ['retention.ms', '-1'],
  ]);
  metadata.setConfig({ type: 'TOPIC', name }, entries);
  const topic = { name, id, partitionCount: 1, replicationFactor: 3, leaderEpoch: 0, remoteLogs: new Map() };
  return success({ topic, metadata, timeMs: Math.floor(platform.clock.wallMs()), point: undefined });
}
