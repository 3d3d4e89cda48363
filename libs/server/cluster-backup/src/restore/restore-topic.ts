import { isInternalTopic } from '@milena/metadata';
import { failure, inBatches, randomUuid, success, type Result, type Uuid } from '@milena/model';
import { OBJECT_KEYS_MAX } from '@milena/platform';
import { RESTORING_KEY } from '@milena/recovery-points';
import { listObjects, topicPrefix } from '@milena/remote-log';
import { copyMarkerKey } from '../format/copy-markers';
import { PURGED_PREFIX } from '../format/point-keys';
import type { PointCatalog } from '../points/point-catalog';
import { storeFailure } from '../store-failure';
import { findTopic } from './find-topic';
import { listPartitions, withoutRolledBack } from './list-partitions';
import { TopicPlanner, type PlannedTopic } from './plan-topics';
import type { RestorePass } from './restore-pass';
import { backupSummary, checkDataLoss, type Summary } from './restore-summary';
import { TopicRestorer } from './topic-restorer';

/**
 * Restores one topic from the cluster's own backup (decision 99). It gets a new id, because brokers and clients know the
 * former one as deleted, or as that of the live topic.
 */
export async function restoreTopic(dryRun: RestorePass, catalog: PointCatalog): Promise<Result<Summary>> {
  const { request, report, platform, ownership } = dryRun;
  const name = request.newTopic || request.topic;
  const allowed = checkTarget(dryRun, name);
  if (!allowed.ok) return allowed;
  if (!(await ownership.checkAfterWait()))
    return failure('KAFKA_STORAGE_ERROR', ownership.lastError?.message ?? 'The broker is stopping.');
  report.progress('Reading the backup');
  const found = await findTopic(dryRun, catalog);
  if (!found.ok) return found;
  const backup = found.value;
  const all = await listPartitions(dryRun, topicPrefix(backup.topic.id));
  const listed = all.ok ? await withoutRolledBack(dryRun, backup, all.value.get(backup.topic.id)) : all;
  if (!listed.ok) return listed;
  const planner = new TopicPlanner(dryRun, backup);
  const planned = planner.plan(backup.topic, listed.value, backup.configs);
  if (planned.kind === 'empty')
    return failure('POLICY_VIOLATION', `The backup did not protect topic '${request.topic}' at that time.`);
  planner.warn();
  const topic = { ...planned, name, id: randomUuid((count) => platform.random.bytes(count)) };
  // A group that has never read the new name must not appear to lag behind it.
  const offsets = name === request.topic ? backup.point?.offsets : undefined;
  let restorer = new TopicRestorer(dryRun, offsets);
  let outcome = await restorer.restore([topic]);
  if (outcome.ok && !request.validateOnly) {
    const pass = { ...dryRun, isDryRun: false };
    restorer = new TopicRestorer(pass, offsets);
    outcome = checkDataLoss(pass);
    if (outcome.ok)
      outcome = await (topic.kind === 'tiered' ? restoreTiered(pass, restorer, topic) : restorer.restore([topic]));
  }
  if (!outcome.ok) return outcome;
  const { groups, clampedCount } = restorer.offsets;
  return success({ ...backupSummary(dryRun, backup), topicCount: 1, groupCount: groups.size, clampedCount });
}

function checkTarget(pass: RestorePass, name: string): Result<void> {
  const image = pass.image();
  if (image.restore?.isComplete === false)
    return failure('POLICY_VIOLATION', 'The restore of the cluster is not complete.');
  if (isInternalTopic(name) || name === pass.config.server.string('schema.registry.topic'))
    return failure('INVALID_TOPIC_EXCEPTION', `'${name}' is the name of an internal topic.`);
  if (image.topicByName(name) === undefined) return success(undefined);
  const message =
    image.configValue({ type: 'TOPIC', name }, RESTORING_KEY) === undefined
      ? `Topic '${name}' exists; a client may have created it again. Delete it, or restore under another name with --as.`
      : `An interrupted restore has left topic '${name}' incomplete. Delete it, and repeat the restore.`;
  return failure('TOPIC_ALREADY_EXISTS', message);
}

/** Until the topic exists, only a marker explains its objects. With it, a purge finds those that a failure leaves. */
async function restoreTiered(pass: RestorePass, restorer: TopicRestorer, topic: PlannedTopic): Promise<Result<void>> {
  const { store, signal, request } = pass;
  const markerKey = copyMarkerKey(pass.image(), topic.id);
  const marked = await store.put(markerKey, Buffer.from(request.topic), { signal });
  if (!marked.ok) return storeFailure(marked.error);
  const outcome = await restorer.restore([topic]);
  // After a request whose response was lost, the topic may exist although the image lacks it.
  const isAbsent = !restorer.hasCreated || (pass.image().topicByName(topic.name)?.id ?? topic.id) !== topic.id;
  if (!outcome.ok && !(isAbsent && (await deleteCopies(pass, topic.id)))) return outcome;
  const unmarked = await store.delete([markerKey], signal);
  if (!unmarked.ok)
    pass.platform.logger.warn('failed to delete the marker of a topic restore', { error: unmarked.error.message });
  return outcome.ok ? checkNotPurged(pass, topic) : outcome;
}

/** Only this broker knows of the restore. A purge on a new coordinator takes its copies for those of an interrupted one. */
async function checkNotPurged(pass: RestorePass, { id, name }: PlannedTopic): Promise<Result<void>> {
  const markers = await listObjects(pass, PURGED_PREFIX + id);
  if (!markers.ok) pass.report.warn(`The restore could not check for a concurrent purge: ${markers.error.message}`);
  if (!markers.ok || markers.value.size === 0) return success(undefined);
  return failure('POLICY_VIOLATION', `A purge has deleted records of topic '${name}' during its restore. Delete it.`);
}

/** Deletes what a failed restore has copied for a topic that was not created. Returns whether nothing remains. */
async function deleteCopies(pass: RestorePass, topicId: Uuid): Promise<boolean> {
  const listing = await listObjects(pass, topicPrefix(topicId));
  if (!listing.ok) return false;
  for (const keys of inBatches(listing.value.keys(), OBJECT_KEYS_MAX, () => 1)) {
    const deleted = await pass.store.delete(keys, pass.signal);
    if (!deleted.ok) return false;
  }
  return true;
}
