import type { ClientRecord, MetadataImage } from '@milena/metadata';
import type { TransactionStep } from '@milena/zookeeper';
import { entityAt } from '../client-paths';
import { aclZnodeData, entityZnodeData, topName } from './client-znodes';
import { aclNotification, configNotification } from './notifications';
import { creation, deletion, update, type WriteContext, type WriteGroup } from './write-group';

/** The images before and after a change, and the records that made it. */
interface ClientChange {
  readonly base: MetadataImage;
  readonly image: MetadataImage;
  readonly records: readonly ClientRecord[];
}

/**
 * Yields the writes for changed quotas, SCRAM credentials and ACLs. Each znode changes atomically with its
 * notification (KAFKA-16428).
 */
export function* clientWrites(change: ClientChange, context: WriteContext): Iterable<WriteGroup> {
  if (change.records.some((record) => !('resourceName' in record))) yield* entityWrites(change, context);
  if (change.records.some((record) => 'resourceName' in record)) yield* aclWrites(change, context);
}

function* entityWrites({ base, image, records }: ClientChange, context: WriteContext): Iterable<WriteGroup> {
  const names = new Set(
    records.map((record) => ('user' in record ? record.user : 'entity' in record ? topName(record.entity) : undefined)),
  );
  const dataOf = (each: MetadataImage) => entityZnodeData(each, (name) => names.has(name));
  const before = dataOf(base);
  const after = dataOf(image);
  const notified = (step: TransactionStep): WriteGroup =>
    entityAt(step.path) === undefined ? [step] : [step, configNotification(step.path, context)];
  for (const [path, data] of after) {
    const old = before.get(path);
    if (old?.equals(data) !== true)
      yield notified(old === undefined ? creation(path, data, context) : update(path, data));
  }
  for (const path of [...before.keys()].reverse()) if (!after.has(path)) yield notified(deletion(path));
}

/** Deletes znodes last, so that a crash in between leaves no resource without both its old and its new ACLs. */
function* aclWrites({ base, image, records }: ClientChange, context: WriteContext): Iterable<WriteGroup> {
  const names = new Set<unknown>(records.flatMap((record) => ('resourceName' in record ? [record.resourceName] : [])));
  const dataOf = (each: MetadataImage) => aclZnodeData(each, (name) => names.has(name));
  const before = dataOf(base);
  const after = dataOf(image);
  for (const [path, { resource, data }] of after) {
    const old = before.get(path)?.data;
    if (old?.equals(data) === true) continue;
    yield [old === undefined ? creation(path, data, context) : update(path, data), aclNotification(resource, context)];
  }
  for (const [path, { resource }] of before) {
    if (!after.has(path)) yield [deletion(path), aclNotification(resource, context)];
  }
}
