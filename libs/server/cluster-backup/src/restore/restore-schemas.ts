import { brokerBackupRpcs, restoreTopicsRpc, type Plain } from '@milena/cluster-protocol';
import { errorInfo, failure, inBatches, NO_NODE, randomUuid, success, type Result } from '@milena/model';
import type { RestoreSchemasRequest, RestoreSchemasResponse } from '@milena/proto/broker/broker_backup';
import type { BackupContext } from '../backup-context';
import { parseBackupKey } from '../format/backup-keys';
import { readBackupObject } from '../format/backup-object';
import { decodeSchemaEntry } from '../format/schema-entries';
import { SchemasPartition } from '../schemas-partition';
import { storeFailure } from '../store-failure';
import type { LoadedBackup } from './load-backup';
import { callLeader, change, type RestorePass } from './restore-pass';
import { restorableConfig } from './restore-settings';

const BATCH_BYTES = 256 * 1024;

/** Restores the records of the schemas topic, and returns how many it has appended. Registries may be running. */
export async function restoreSchemas(pass: RestorePass, backup: LoadedBackup): Promise<Result<number>> {
  const { schemas } = backup;
  if (schemas === undefined || schemas.recordCount === 0) return success(0);
  pass.report.progress(pass.isDryRun ? 'Checking schemas' : 'Restoring schemas');
  const name = pass.config.server.string('schema.registry.topic');
  if (pass.image().topicByName(name) === undefined) {
    if (pass.isDryRun) return success(schemas.recordCount);
    const created = await createSchemasTopic(pass, backup, name);
    if (!created.ok && created.error.code !== 'TOPIC_ALREADY_EXISTS') return created;
  }
  const locate = (): Promise<Result<{ nodeId: number }>> => {
    const nodeId = pass.image().topicByName(name)?.partition(0)?.leader ?? NO_NODE;
    const offline = failure('LEADER_NOT_AVAILABLE', `Topic '${name}' has no leader.`);
    return Promise.resolve(nodeId === NO_NODE ? offline : success({ nodeId }));
  };
  const request = { key: schemas.key, validateOnly: pass.isDryRun };
  const response = await callLeader(pass, locate, brokerBackupRpcs.restoreSchemas, request);
  return response.ok ? success(response.value.recordCount) : response;
}

async function createSchemasTopic(pass: RestorePass, { metadata }: LoadedBackup, name: string) {
  const former = [...metadata.topics.values()].find((topic) => topic.name === name);
  const topic = {
    name,
    // The offsets change. A new id tells a registry that has outlived the source that it must not continue.
    topicId: randomUuid((count) => pass.platform.random.bytes(count)),
    partitionCount: 1,
    replicationFactor: former?.replicationFactor ?? 3,
    leaderEpoch: 0,
    configs: restorableConfig(metadata.config({ type: 'TOPIC', name })).set('cleanup.policy', 'compact'),
    remoteLogs: new Map(),
  };
  const response = await change(pass, restoreTopicsRpc, { topics: [topic], hasNewIds: false, validateOnly: false });
  return response.ok ? response.value.result : response;
}

/**
 * Handles RestoreSchemas on the leader of the schemas topic. The topic and the backup must agree as far as both reach. Each
 * append is conditional, so a registry that issues an id meanwhile makes the restore fail, and no id stands for two schemas.
 */
export async function appendRestoredSchemas(
  context: BackupContext,
  { key, validateOnly }: Plain<RestoreSchemasRequest>,
): Promise<Result<Plain<RestoreSchemasResponse>>> {
  const rejected = (rejection: string) => success({ rejection, recordCount: 0 });
  const { source, config } = context;
  if (source === undefined || parseBackupKey(key)?.part !== 'schemas')
    return rejected(`Broker ${config.nodeId} cannot restore ${key}. Set remote.log.restore.url on all brokers.`);
  const wanted: Buffer[] = [];
  const read = await readBackupObject(context, { store: source, key }, (entry) => {
    decodeSchemaEntry(entry);
    wanted.push(entry);
  });
  if (!read.ok) return storeFailure(read.error);
  const partition = new SchemasPartition(context);
  const end = await partition.endOffset();
  if (!end.ok) return end;
  const present = await partition.read(end.value);
  if (!present.ok) return present;
  if (present.value.some((entry, index) => wanted[index]?.equals(entry) === false)) {
    const name = config.server.string('schema.registry.topic');
    return rejected(
      `This cluster has schemas of its own, whose ids the backup also uses. Stop the schema registries, delete topic '${name}', and repeat the restore.`,
    );
  }
  const missing = wanted.slice(present.value.length);
  let nextOffset = end.value;
  for (const batch of validateOnly ? [] : inBatches(missing, BATCH_BYTES, ({ length }) => length + 16)) {
    const appended = await partition.append(batch, nextOffset);
    if (!appended.ok) {
      const { code, message } = appended.error;
      return errorInfo(code).retriable || code === 'INVALID_UPDATE_VERSION' ? appended : rejected(message);
    }
    nextOffset += batch.length;
  }
  return success({ rejection: '', recordCount: missing.length });
}
