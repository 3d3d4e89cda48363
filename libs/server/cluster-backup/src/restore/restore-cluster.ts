import { updateRestoreRpc } from '@milena/cluster-protocol';
import { failure, producerId, success, type Result } from '@milena/model';
import { isRestoredInPlace } from '../backup-context';
import { timeText } from '../format/point-keys';
import { loadBackup, type LoadedBackup } from './load-backup';
import { checkTopicNames, planTopics } from './plan-topics';
import { restoreAcls, restoreUsers } from './restore-access';
import { change, type RestorePass } from './restore-pass';
import { restoreSchemas } from './restore-schemas';
import { checkFeatures, restoreConfigs, restoreQuotas } from './restore-settings';
import { backupSummary, checkDataLoss, type Summary } from './restore-summary';
import { TopicRestorer } from './topic-restorer';
import { warnOfGroups } from './warn-of-groups';

/** How many producer ids a restore skips, as a quorum recovery does. The source has issued more since its backup. */
const PRODUCER_ID_STEP = 1_000_000_000;

/** Restores the backup at `remote.log.restore.url`, or only checks it (decision 87). It can be repeated after a failure. */
export async function restoreCluster(dryRun: RestorePass): Promise<Result<Summary>> {
  const accepted = await checkTarget(dryRun);
  const checked = accepted.ok ? await runPass(dryRun) : accepted;
  return checked.ok && !dryRun.request.validateOnly ? runPass({ ...dryRun, isDryRun: false }) : checked;
}

async function checkTarget(pass: RestorePass): Promise<Result<void>> {
  const { request, source, store, ownership, report } = pass;
  const { restore } = pass.image();
  // The controller rejects this too, but only after the checks below would have taken this cluster for a running source.
  if (restore?.isComplete === true)
    return failure('POLICY_VIOLATION', `This cluster has already been restored from ${restore.sourceUrl}.`);
  // The time decides more than the point: without one, a restore also has what was uploaded after the point.
  if (restore !== undefined && restore.asOfMs !== request.asOfMs) {
    const begun = restore.asOfMs === 0 ? 'without --as-of' : `with --as-of ${timeText(restore.asOfMs)}`;
    const message = `The restore has begun ${begun}. Repeat that command to resume it, or format the cluster again to restore another time.`;
    return failure('POLICY_VIOLATION', message);
  }
  if (isRestoredInPlace(pass)) {
    const message = `remote.log.restore.url is also this cluster's remote.log.storage.url, so the restore needs --take-over, which ends the source's use of ${source.url}. To make a copy instead, give this cluster another remote.log.storage.url.`;
    if (!request.takeOver && !request.validateOnly) return failure('POLICY_VIOLATION', message);
    if (!request.takeOver) report.warn(message);
    report.progress('Checking that the source has stopped');
    const stopped = await ownership.checkOwnerStopped();
    if (stopped.ok || !request.validateOnly) return stopped;
    report.warn(stopped.error.message);
    return success(undefined);
  }
  if (request.takeOver) {
    const message = `--take-over needs remote.log.storage.url=${source.url}. With ${store.url}, the restore copies the objects.`;
    return failure('POLICY_VIOLATION', message);
  }
  if (await ownership.checkAfterWait()) return success(undefined);
  return failure('KAFKA_STORAGE_ERROR', ownership.lastError?.message ?? `Cannot write to ${store.url}.`);
}

async function runPass(pass: RestorePass): Promise<Result<Summary>> {
  const loaded = await loadBackup(pass, pass.image().restore?.recoveryPoint);
  if (!loaded.ok) return loaded;
  const begun = await begin(pass, loaded.value);
  if (!begun.ok) return begun;
  const backup = begun.value;
  const { metadata } = backup;
  const topics = await planTopics(pass, backup);
  if (!topics.ok) return topics;
  const named = checkTopicNames(pass.image(), topics.value);
  if (!named.ok) return named;
  await warnOfGroups(pass, backup, topics.value);
  // ACLs precede the topics that they protect, and users come last, so that their clients find a complete cluster.
  const acls = await restoreAcls(pass, metadata);
  if (!acls.ok) return acls;
  const configs = await restoreConfigs(pass, metadata);
  if (!configs.ok) return configs;
  const quotas = await restoreQuotas(pass, metadata);
  if (!quotas.ok) return quotas;
  const schemas = await restoreSchemas(pass, backup);
  if (!schemas.ok) return schemas;
  const restorer = new TopicRestorer(pass, backup.offsets);
  const restored = await restorer.restore(topics.value);
  if (!restored.ok) return restored;
  const users = await restoreUsers(pass, metadata);
  if (!users.ok) return users;
  const completed = pass.isDryRun ? success(null) : await complete(pass, backup);
  if (!completed.ok) return completed;
  return success({
    ...backupSummary(pass, backup),
    topicCount: topics.value.length,
    groupCount: restorer.offsets.groups.size,
    clampedCount: restorer.offsets.clampedCount,
    userCount: users.value,
    aclCount: acls.value,
    quotaCount: quotas.value,
    schemaRecordCount: schemas.value,
  });
}

/** Records that the restore has begun, and takes the source's objects over if requested. Returns the backup to restore. */
async function begin(pass: RestorePass, backup: LoadedBackup): Promise<Result<LoadedBackup>> {
  const { request, report, ownership } = pass;
  const allowed = checkFeatures(pass, backup.metadata);
  if (!allowed.ok) return allowed;
  const tolerated = checkDataLoss(pass);
  if (!tolerated.ok) return tolerated;
  // First the record, which suspends this cluster's backups. As the owner, it would otherwise replace the source's.
  const recorded = await updateState(pass, backup, false);
  if (!recorded.ok) return recorded;
  if (pass.isDryRun || !request.takeOver) return success(backup);
  report.progress('Taking over the objects');
  const owned = await ownership.takeOverOwner();
  if (!owned.ok) return owned;
  // A source that is still running checks the owner before every deletion, so what is listed from now on stays.
  const last = await loadBackup(pass, backup.point?.name ?? '');
  const stillTolerated = checkDataLoss(pass);
  return stillTolerated.ok ? last : stillTolerated;
}

async function complete(pass: RestorePass, backup: LoadedBackup): Promise<Result<null>> {
  const { request, ownership, store } = pass;
  // Two restores of one source both find it stopped, and the later take-over wins.
  const isOwner = !request.takeOver || (await ownership.checkAfterWait());
  if (!isOwner && ['foreign-owner', 'awaiting-restore'].includes(ownership.state))
    return failure(
      'POLICY_VIOLATION',
      `Another cluster has taken ${store.url} over during this restore. Stop one of the two.`,
    );
  return updateState(pass, backup, true);
}

async function updateState(pass: RestorePass, backup: LoadedBackup, isComplete: boolean): Promise<Result<null>> {
  const response = await change(pass, updateRestoreRpc, {
    sourceUrl: pass.source.url,
    generation: backup.generation + 1,
    isComplete,
    recoveryPoint: backup.point?.name ?? '',
    asOfMs: pass.request.asOfMs,
    nextProducerId: producerId(backup.metadata.nextProducerId + PRODUCER_ID_STEP),
    validateOnly: pass.isDryRun,
  });
  return response.ok ? response.value.result : response;
}
