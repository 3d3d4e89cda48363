import { partitionIn, topicName, type AdminCall, type AdminRequest, type AdminResponse } from '@milena/admin-api';
import { brokerBackupRpcs } from '@milena/cluster-protocol';
import { isTieredTopic, type MetadataImage } from '@milena/metadata';
import { failure, NO_NODE, success } from '@milena/model';
import type { BackupService } from '@milena/proto/admin/backup';
import { ReadConsistency } from '@milena/proto/admin/consistency';
import type { GatewayContext } from '../gateway-context';
import { named } from '../health/finding';
import { TopicLeaders } from '../records/topic-leaders';
import { tieredBrokerIds } from './tiered-broker-ids';

/** A broker waits for heartbeats, or reads the index of every segment. */
const BROKER_TIMEOUT_MS = 600_000;

/** Handles TakeOverStore. */
export async function takeOverStore(
  context: GatewayContext,
  { validateOnly }: AdminRequest<typeof BackupService, 'takeOverStore'>,
  call: AdminCall,
): AdminResponse<typeof BackupService, 'takeOverStore'> {
  const ids = tieredBrokerIds(context);
  if (!ids.ok) return ids;
  // One broker that was started on an old copy of the store must not make the cluster abandon the right one.
  for (const id of ids.value) {
    const checked = await context.callBroker(
      id,
      brokerBackupRpcs.takeOverStore,
      { validateOnly: true },
      call,
      BROKER_TIMEOUT_MS,
    );
    if (!checked.ok) return failure(checked.error.code, `On broker ${id}: ${checked.error.message}`);
  }
  const taken = await context.callBroker(
    ids.value[0],
    brokerBackupRpcs.takeOverStore,
    { validateOnly },
    call,
    BROKER_TIMEOUT_MS,
  );
  return taken.ok ? success({ url: taken.value.url, retainedTopicNames: [...taken.value.retainedTopics] }) : taken;
}

/** Handles ResumeRetention. */
export async function resumeRetention(
  context: GatewayContext,
  { validateOnly, deleteExpired }: AdminRequest<typeof BackupService, 'resumeRetention'>,
  call: AdminCall,
): AdminResponse<typeof BackupService, 'resumeRetention'> {
  const ids = tieredBrokerIds(context);
  if (!ids.ok) return ids;
  const metadata = await context.read({ readConsistency: ReadConsistency.LINEARIZABLE }, call);
  if (!metadata.ok) return metadata;
  const { image } = metadata.value;
  if (image.remoteStorage?.isRetentionPaused !== true) return success({ wasPaused: false });
  const callBroker = (id: number, request: { readonly validateOnly: boolean }) =>
    context.callBroker(id, brokerBackupRpcs.resumeRetention, request, call, BROKER_TIMEOUT_MS);
  const counts = new Map<string, number>();
  for (const response of await Promise.all(ids.value.map((id) => callBroker(id, { validateOnly: true })))) {
    // One unreadable manifest must not keep the disks full.
    if (!response.ok && (validateOnly || !deleteExpired)) return response;
    for (const { name, offsetCount } of response.ok ? response.value.topics : [])
      counts.set(name, (counts.get(name) ?? 0) + offsetCount);
  }
  const topics = [...counts.keys()].sort();
  const expired = topics.map((name) => ({ topic: topicName(name), offsetCount: BigInt(counts.get(name) ?? 0) }));
  if (hasOfflineTieredPartition(image) && (validateOnly || !deleteExpired))
    return failure(
      'LEADER_NOT_AVAILABLE',
      'A tiered partition has no leader, so what retention would delete is unknown.',
    );
  if (validateOnly) return success({ wasPaused: true, expired });
  if (!deleteExpired) {
    const total = [...counts.values()].reduce((sum, count) => sum + count, 0);
    const message = `Retention would at once delete at least ${total} offsets of ${named('topic', topics)}. Raise their retention first, or confirm the deletion with --delete-expired.`;
    if (total > 0) return failure('POLICY_VIOLATION', message);
  }
  const resumed = await callBroker(ids.value[0], { validateOnly: false });
  return resumed.ok ? success({ wasPaused: true, expired }) : resumed;
}

function hasOfflineTieredPartition(image: MetadataImage): boolean {
  const tiered = [...image.topics()].filter(({ name }) => isTieredTopic(image, name));
  const partitions = [
    ...tiered.flatMap((topic) => [...topic.partitions()]),
    // A remote log can stay after tiering was turned off.
    ...[...image.remoteLogs()].map(({ topicId, partition }) => image.partition(topicId, partition)),
  ];
  return partitions.some((state) => state?.leader === NO_NODE);
}

/** Handles RebuildManifest. */
export async function rebuildManifest(
  context: GatewayContext,
  { name, validateOnly }: AdminRequest<typeof BackupService, 'rebuildManifest'>,
  call: AdminCall,
): AdminResponse<typeof BackupService, 'rebuildManifest'> {
  const ids = tieredBrokerIds(context);
  if (!ids.ok) return ids;
  const { topic: wanted, partition } = partitionIn(name);
  const leaders = await TopicLeaders.of(context, topicName(wanted), call);
  if (!leaders.ok) return leaders;
  const selected = leaders.value.select([partition], 'name');
  if (!selected.ok) return selected;
  const { topic } = leaders.value;
  const leader = topic.partition(partition)?.leader ?? NO_NODE;
  if (leader === NO_NODE) return failure('LEADER_NOT_AVAILABLE', `Partition ${topic.name}-${partition} has no leader.`);
  const request = { topicId: topic.id, partition, validateOnly };
  const rebuilt = await context.callBroker(leader, brokerBackupRpcs.rebuildManifest, request, call, BROKER_TIMEOUT_MS);
  if (!rebuilt.ok) return rebuilt;
  const { needed, startOffset, endOffset, segmentCount } = rebuilt.value;
  return success({ needed, startOffset: BigInt(startOffset), endOffset: BigInt(endOffset), segmentCount });
}
