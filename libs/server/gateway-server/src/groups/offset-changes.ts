import {
  invalidField,
  resourceId,
  topicName,
  type AdminCall,
  type AdminRequest,
  type AdminResponse,
} from '@milena/admin-api';
import { brokerAdminRpcs, type Plain } from '@milena/cluster-protocol';
import { failure, NO_NODE, selectPartitions, success, type Result } from '@milena/model';
import { ReadConsistency } from '@milena/proto/admin/consistency';
import type { GroupService } from '@milena/proto/admin/group';
import type { CommitGroupOffsetsRequest } from '@milena/proto/broker/broker_admin';
import type { GatewayContext } from '../gateway-context';
import { partitionFields } from '../lists/partition-query';
import { partitionKey } from '../partition-key';
import { denialOf } from '../security/denial-of';
import { findTopic } from '../topics/topic-message';
import { callCoordinator, coordinatorOrCreator } from './call-coordinator';
import { checkEmpty } from './check-empty';
import { visibleOffsets } from './group-offsets';
import { targetOffsets, type ResetPartition } from './target-offsets';
import { unknownGroupWarnings } from './unknown-group-warnings';

type Service = typeof GroupService;

/** Limits of a reset that reads the group's committed offsets. Each topic takes several calls. */
const COMMITTED_MAX = 10_000;
const TOPICS_MAX = 100;

/** The group, topic and partitions whose offsets a request changes. */
interface OffsetSelection {
  readonly groupId: string;
  readonly topic: string;
  readonly partitions: readonly ResetPartition[];
}

async function selectOffsets(
  context: GatewayContext,
  request: Pick<AdminRequest<Service, 'deleteGroupOffsets'>, 'name' | 'topic' | 'partitionIndexes'>,
  call: AdminCall,
): Promise<Result<OffsetSelection>> {
  const groupId = resourceId(request.name);
  const topic = resourceId(request.topic);
  const denial = denialOf(call, 'change the offsets of this topic', ['READ', 'TOPIC', topic]);
  if (denial !== undefined) return denial;
  const metadata = await context.read({ readConsistency: ReadConsistency.LINEARIZABLE }, call);
  const found = metadata.ok ? findTopic(metadata.value.image, request.topic) : metadata;
  if (!found.ok) return found;
  const selected = selectPartitions(found.value, request.partitionIndexes);
  if (!selected.ok) return invalidField('partition_indexes', selected.error.message, selected.error.code);
  const partitions = selected.value.map((partition) => ({
    topicPartition: { topic, partition },
    leaderId: found.value.partition(partition)?.leader ?? NO_NODE,
  }));
  return success({ groupId, topic, partitions });
}

/** Selects the partitions that have a committed offset, by topic. */
async function selectCommitted(
  context: GatewayContext,
  request: AdminRequest<Service, 'resetGroupOffsets'>,
  call: AdminCall,
): Promise<Result<readonly OffsetSelection[]>> {
  const groupId = resourceId(request.name);
  const denial = denialOf(call, 'use shift or all_topics', ['DESCRIBE', 'GROUP', groupId]);
  if (denial !== undefined) return denial;
  const visible = await visibleOffsets(context, { groupId, limit: COMMITTED_MAX + 1 }, call);
  if (!visible.ok) return visible;
  if (visible.value.offsets.length > COMMITTED_MAX)
    return failure('POLICY_VIOLATION', `${request.name} has too many offsets for shift and all_topics`);
  const committed = new Map(
    visible.value.offsets.map((each) => [partitionKey(each.topicPartition), BigInt(each.offset)]),
  );
  const topics = new Set(
    request.allTopics
      ? visible.value.offsets.map(({ topicPartition }) => topicName(topicPartition.topic))
      : [request.topic],
  );
  if (topics.size > TOPICS_MAX)
    return failure('POLICY_VIOLATION', `${request.name} has more than ${TOPICS_MAX} topics; reset them one by one`);
  const selections: OffsetSelection[] = [];
  for (const topic of topics) {
    const selected = await selectOffsets(context, { ...request, topic }, call);
    if (!selected.ok) return selected;
    const partitions = selected.value.partitions.flatMap((each) => {
      const committedOffset = committed.get(partitionKey(each.topicPartition));
      return committedOffset === undefined ? [] : [{ ...each, committedOffset }];
    });
    if (partitions.length > 0) selections.push({ ...selected.value, partitions });
  }
  if (selections.length > 0) return success(selections);
  return failure('RESOURCE_NOT_FOUND', `${request.name} has no committed offset in the selected partitions`);
}

/** Resets the committed offsets of a group without members, like `kafka-consumer-groups --reset-offsets` (KIP-122). */
export async function resetGroupOffsets(
  context: GatewayContext,
  request: AdminRequest<Service, 'resetGroupOffsets'>,
  call: AdminCall,
): AdminResponse<Service, 'resetGroupOffsets'> {
  const select = request.allTopics || request.target.case === 'shift' ? selectCommitted : selectOffsets;
  const selected = await select(context, request, call);
  if (!selected.ok) return selected;
  // All targets are resolved before the first commit, so that an unavailable leader leaves the group unchanged.
  const commits: Plain<CommitGroupOffsetsRequest>[] = [];
  const warnings: string[] = [];
  for (const { groupId, topic, partitions } of [selected.value].flat()) {
    const found = await targetOffsets(context, partitions, request.target, call);
    if (!found.ok) return found;
    commits.push({ groupId, topic, offsets: found.value.offsets });
    warnings.push(...found.value.warnings);
  }
  warnings.push(...(await unknownGroupWarnings(context, resourceId(request.name), 'offsets', call)));
  for (const commit of commits) {
    const done = await (request.validateOnly
      ? checkEmpty(context, commit.groupId, call)
      : callCoordinator(
          context,
          commit.groupId,
          brokerAdminRpcs.commitGroupOffsets,
          commit,
          call,
          coordinatorOrCreator,
        ));
    if (!done.ok && !(request.validateOnly && done.error.code === 'GROUP_ID_NOT_FOUND')) return done;
  }
  return success({
    offsets: commits.flatMap(({ topic, offsets }) =>
      offsets.map(({ partition, offset }) => ({
        ...partitionFields({ topic, partition }),
        committedOffset: BigInt(offset),
      })),
    ),
    warnings,
  });
}

/** Deletes a group's committed offsets for a topic (KIP-496). */
export async function deleteGroupOffsets(
  context: GatewayContext,
  request: AdminRequest<Service, 'deleteGroupOffsets'>,
  call: AdminCall,
): AdminResponse<Service, 'deleteGroupOffsets'> {
  const meant = await selectOffsets(context, request, call);
  if (!meant.ok) return meant;
  const { groupId, topic } = meant.value;
  const partitions = meant.value.partitions.map(({ topicPartition }) => topicPartition.partition);
  const deleted = await callCoordinator(
    context,
    groupId,
    brokerAdminRpcs.deleteGroupOffsets,
    { groupId, topic, partitions },
    call,
  );
  return deleted.ok ? success({}) : deleted;
}
