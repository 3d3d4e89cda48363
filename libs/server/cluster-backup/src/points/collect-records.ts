import { MalformedInput } from '@milena/bytes';
import { brokerBackupRpcs, type Plain } from '@milena/cluster-protocol';
import type { MetadataImage } from '@milena/metadata';
import {
  exponentialBackoffMs,
  failure,
  groupBy,
  inBatches,
  NO_NODE,
  success,
  type Result,
  type Uuid,
} from '@milena/model';
import { pause, TimeSlicer } from '@milena/platform';
import type { UploadRecordsRequest } from '@milena/proto/broker/broker_backup';
import { partitionKey, topicProtection, type PartitionBackup } from '@milena/recovery-points';
import { effectiveConfig, type BackupContext } from '../backup-context';
import { decodePartitionBackup, encodePartitionBackup } from '../format/partition-entries';
import { keyCheckOf } from './record-uploads';

const POLL = { initialMs: 20, maxMs: 1_000 };
const CALL_TIMEOUT_MS = 10_000;
const REQUEST_BYTES = 512 * 1024;
/** What a partition adds to a request or its response, besides its previous backup. */
const PARTITION_BYTES = 256;

/** A protected topic of a recovery point. */
export interface ProtectedTopic {
  readonly id: Uuid;
  readonly name: string;
  readonly partitionCount: number;
  readonly kind: PartitionBackup['kind'];
}

/** One round of uploads. */
interface Round {
  readonly sequence: number;
  readonly round: number;
  readonly topics: readonly ProtectedTopic[];
  /** The backups that the uploads may continue, by `partitionKey`. */
  readonly previous: ReadonlyMap<string, PartitionBackup>;
  /** Whether this broker still coordinates the point. */
  readonly isCurrent: () => boolean;
  readonly onWaiting: (message: string) => void;
}

interface Pending {
  readonly topic: ProtectedTopic;
  readonly request: Plain<UploadRecordsRequest>['partitions'][number];
  waitingFor: string;
  backup: PartitionBackup | undefined;
}

/**
 * Has the leaders upload the records that their partitions have now, and returns the backups by `partitionKey`. It waits
 * for as long as that takes, through changes of leader. A topic that is deleted or loses its protection is left out.
 */
export async function collectRecords(
  context: BackupContext,
  round: Round,
): Promise<Result<Map<string, PartitionBackup>>> {
  // Kafka Connect commits a source connector's offsets to a compacted topic, after it has written the records.
  const compacted = await collectOfKind(context, round, 'compacted');
  if (!compacted.ok) return compacted;
  const tiered = await collectOfKind(context, round, 'tiered');
  if (!tiered.ok) return tiered;
  return success(new Map([...compacted.value, ...tiered.value].map((backup) => [partitionKey(backup), backup])));
}

async function collectOfKind(
  context: BackupContext,
  round: Round,
  kind: ProtectedTopic['kind'],
): Promise<Result<PartitionBackup[]>> {
  const { platform, signal } = context;
  const all = round.topics.flatMap((topic) => (topic.kind === kind ? partitionsOf(topic, round.previous) : []));
  const base = { sequence: round.sequence, round: round.round, keyCheck: await keyCheckOf(context) };
  const dropped = new Set<ProtectedTopic>();
  for (let pending = all, polls = 0; pending.length > 0; polls += 1) {
    if (polls > 0) await pause(platform.timers, exponentialBackoffMs(POLL, polls - 1), signal);
    if (!round.isCurrent())
      return failure('NOT_COORDINATOR', 'Another recovery point has begun, or backups are suspended.');
    const image = context.image();
    const byLeader = groupBy(
      pending,
      ({ request }) => image.partition(request.topicId, request.index)?.leader ?? NO_NODE,
    );
    await Promise.all(Array.from(byLeader, ([leader, partitions]) => poll(context, { ...base, leader }, partitions)));
    pending = pending.filter(({ backup }) => backup === undefined);
    for (const topic of await noLongerProtected(context, new Set(pending.map(({ topic }) => topic))))
      dropped.add(topic);
    pending = pending.filter(({ topic }) => !dropped.has(topic));
    const [first] = pending;
    const others = pending.length > 1 ? ` and ${pending.length - 1} more` : '';
    if (first !== undefined)
      round.onWaiting(
        `The recovery point waits for ${first.topic.name}-${first.request.index}${others}. ${first.waitingFor}`,
      );
  }
  return success(all.flatMap(({ topic, backup }) => (backup === undefined || dropped.has(topic) ? [] : [backup])));
}

function partitionsOf(topic: ProtectedTopic, previous: Round['previous']): Pending[] {
  return Array.from({ length: topic.partitionCount }, (_, index) => {
    const earlier = previous.get(partitionKey({ topicId: topic.id, partition: index }));
    const encoded = earlier?.kind === 'compacted' ? encodePartitionBackup(earlier) : new Uint8Array();
    const request = { topicId: topic.id, index, compacted: topic.kind === 'compacted', previous: encoded };
    return { topic, request, waitingFor: '', backup: undefined };
  });
}

async function poll(
  { peers }: BackupContext,
  { leader, ...base }: Omit<Plain<UploadRecordsRequest>, 'partitions'> & { readonly leader: number },
  pending: readonly Pending[],
): Promise<void> {
  let error = leader === NO_NODE ? 'It has no leader.' : undefined;
  for (const batch of inBatches(pending, REQUEST_BYTES, ({ request }) => request.previous.length + PARTITION_BYTES)) {
    const request = { ...base, partitions: batch.map((each) => each.request) };
    const response =
      error === undefined
        ? await peers.call(leader, brokerBackupRpcs.uploadRecords, request, { timeoutMs: CALL_TIMEOUT_MS })
        : undefined;
    if (response?.ok === false) error = `Failed to call its leader, broker ${leader}: ${response.error.message}`;
    for (const [at, each] of batch.entries()) {
      const { backup, waitingFor = '' } = (response?.ok === true && response.value.partitions[at]) || {};
      each.waitingFor = error ?? waitingFor;
      try {
        if (backup !== undefined && backup.length > 0) each.backup = decodePartitionBackup(backup);
      } catch (malformed) {
        if (!(malformed instanceof MalformedInput)) throw malformed;
        each.waitingFor = `The response of broker ${leader} is invalid: ${malformed.message}.`;
      }
    }
  }
}

async function noLongerProtected(context: BackupContext, topics: Iterable<ProtectedTopic>): Promise<ProtectedTopic[]> {
  const image = context.image();
  const server = effectiveConfig(context, image);
  const slicer = new TimeSlicer(context.platform);
  const changed: ProtectedTopic[] = [];
  for (const topic of topics) {
    const now = image.topicById(topic.id);
    if (now === undefined || topicProtection(image, now, server).kind !== topic.kind) changed.push(topic);
    if (slicer.isDue()) await slicer.pause();
  }
  return changed;
}

/** Returns the topics of `image` that a point protects, and counts those that it does not. */
export async function protectedTopics(context: BackupContext, image: MetadataImage) {
  const server = effectiveConfig(context, image);
  const slicer = new TimeSlicer(context.platform);
  const topics: ProtectedTopic[] = [];
  let unprotectedCount = 0;
  for (const topic of image.topics()) {
    const { kind } = topicProtection(image, topic, server);
    const { id, name, partitionCount } = topic;
    if (kind === 'unprotected') unprotectedCount += 1;
    else if (kind !== 'internal') topics.push({ id, name, partitionCount, kind });
    if (slicer.isDue()) await slicer.pause();
  }
  return { topics, unprotectedCount };
}
