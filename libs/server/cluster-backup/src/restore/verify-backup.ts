import { failure, hasRemoteRecords, invariant, success, type Result } from '@milena/model';
import { forEachConcurrently } from '@milena/platform';
import { partitionKey } from '@milena/recovery-points';
import { hasSegments, isObjectLost, readIndex, verifySegment, type RemoteResult } from '@milena/remote-log';
import { POINTS_PREFIX } from '../format/point-keys';
import { completePoint, type PointCatalog } from '../points/point-catalog';
import { storeFailure } from '../store-failure';
import { checkRemoteLog, logQuery, readCompacted } from './examine-partition';
import { findPointLog } from './find-point-log';
import { loadBackup } from './load-backup';
import { planTopics, type PlannedTopic } from './plan-topics';
import type { RestorePass } from './restore-pass';
import { backupSummary } from './restore-summary';

const CONCURRENT_PARTITIONS = 8;

/**
 * Checks that the cluster's own newest recovery point can be restored, with the steps of a restore's dry run. On request,
 * it also downloads the remote segments. After the summary, it fails if it has found a loss.
 */
export async function verifyBackup(pass: RestorePass, catalog: PointCatalog): Promise<Result<void>> {
  const { report } = pass;
  const expected = completePoint(pass.image());
  if (expected === undefined)
    return failure('RESOURCE_NOT_FOUND', 'The cluster has no recovery point yet. Run `milena backup create --wait`.');
  const backup = await loadBackup(pass);
  if (!backup.ok)
    return backup.error.code === 'RESOURCE_NOT_FOUND'
      ? failure('CORRUPT_MESSAGE', `${pass.source.url} has lost the backup.`)
      : backup;
  if ((backup.value.point?.name ?? '') < expected)
    report.warn(`The newest recovery point, ${POINTS_PREFIX}${expected}, is missing or corrupt.`, { dataLoss: true });
  const topics = await planTopics(pass, backup.value);
  if (!topics.ok) return topics;
  // The objects of a deleted topic may be purged before the backup has the deletion.
  const exists = ({ id }: PlannedTopic): boolean => pass.image().topicById(id) !== undefined;
  const partitions = topics.value
    .filter(exists)
    .flatMap((topic) => topic.storedPartitions.map((index) => ({ topic, index })));
  let doneCount = 0;
  const verified = await forEachConcurrently(partitions, CONCURRENT_PARTITIONS, async ({ topic, index }) => {
    report.progress('Verifying partitions', doneCount++, partitions.length);
    const stored = topic.backups.get(index);
    const isCompacted = stored?.kind === 'compacted';
    const outcome = isCompacted ? await readCompacted(pass, stored) : await verifyTiered(pass, topic, index, expected);
    const error = 'error' in outcome ? outcome.error : undefined;
    if (error === undefined || !exists(topic)) return success(undefined);
    if (!isObjectLost(error)) return storeFailure(error);
    if (isCompacted) catalog.broken.add(partitionKey(stored));
    const remedy = isCompacted ? ' The next recovery point uploads the partition again.' : '';
    return success(report.warn(`Partition ${topic.name}-${index}: ${error.message}${remedy}`, { dataLoss: true }));
  });
  if (!verified.ok) return verified;
  const unprotected = topics.value.filter(({ kind }) => kind === 'empty').map(({ name }) => name);
  report.warnAbout(unprotected, 'The backup has no records of these topics');
  report.add({ case: 'summary', value: { ...backupSummary(pass, backup.value), topicCount: topics.value.length } });
  if (report.dataLossCount === 0) return success(undefined);
  return failure('CORRUPT_MESSAGE', 'Objects of the backup are missing or corrupt; see the warnings.');
}

/** `pointName` is the newest point when the verification began. After the next one, garbage of this one may be deleted. */
async function verifyTiered(
  pass: RestorePass,
  topic: PlannedTopic,
  index: number,
  pointName: string,
): Promise<RemoteResult<void>> {
  const { source: store, signal, request } = pass;
  const query = logQuery(pass, topic, index);
  const { partition, point } = query;
  const access = { store, partition, signal };
  const found = await findPointLog(query, signal);
  if (!found.ok) return found;
  const isSuperseded = (): boolean => completePoint(pass.image()) !== pointName;
  const committed = () => pass.image().remoteLog(topic.id, index);
  const isDeleted = (endOffset: number): boolean =>
    isSuperseded() && endOffset <= (committed()?.startOffset ?? Infinity);
  if (!isDeleted(found.value.state.endOffset))
    invariant(checkRemoteLog(pass, topic, query, found.value).ok, 'a dry run only reports losses');
  if (point !== undefined && hasRemoteRecords(point) && found.value.losses.length === 0) {
    const isListed = await hasSegments(access, point, { from: point.startOffset, to: point.endOffset });
    if (!isListed.ok) return isListed;
    const message = `The manifest ${point.manifest} or one of its objects is missing or corrupt. See \`milena topic rebuild-manifest\`.`;
    if (!isListed.value && (!isSuperseded() || committed()?.manifest === point.manifest))
      return { ok: false, error: { kind: 'not-found', message } };
  }
  for (const segment of request.checksums ? found.value.segments : []) {
    const stored = await readIndex(access, segment);
    const read = stored.ok ? await verifySegment(access, { name: segment.name, chunks: stored.value.chunks }) : stored;
    if (!read.ok && !(read.error.kind === 'not-found' && isDeleted(segment.endOffset))) return read;
  }
  return { ok: true, value: undefined };
}
