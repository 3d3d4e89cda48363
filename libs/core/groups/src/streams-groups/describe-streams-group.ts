import {
  INITIAL_STREAMS_ASSIGNMENT,
  NO_TASKS,
  streamsStateOf,
  tasksOf,
  type GroupsImage,
  type InternalTopic,
  type StreamsGroupState,
  type StreamsMember,
  type Tasks,
  type Topology,
} from '@milena/group-metadata';
import type { ErrorName, TopicPartitions } from '@milena/model';
import type { TopicsView } from '../topics-view';
import { configureTopology } from './configured-topology';
import { inputPartitionsOf } from './endpoints';
import type { TaskOffsets } from './streams-heartbeat';
import type { StreamsTransientState } from './streams-transient-state';

/** A streams group member as StreamsGroupDescribe reports it. */
export interface DescribedStreamsMember extends StreamsMember {
  readonly memberId: string;
  readonly epoch: number;
  readonly assigned: Tasks;
  readonly target: Tasks;
  /** The input partitions of the member's active tasks. */
  readonly reads: readonly TopicPartitions[];
  readonly offsets: TaskOffsets;
  readonly endOffsets: TaskOffsets;
}

/** A streams group as StreamsGroupDescribe reports it. */
export interface StreamsGroupDescription {
  /** GROUP_ID_NOT_FOUND for other group types too. On error, the other fields are placeholders. */
  readonly error: ErrorName;
  readonly groupId: string;
  readonly state: StreamsGroupState;
  readonly epoch: number;
  readonly assignmentEpoch: number;
  /** The topology, with the partition counts of internal topics filled in where known. */
  readonly topology: Topology;
  readonly members: readonly DescribedStreamsMember[];
}

const NO_OFFSETS: TaskOffsets = new Map();

/** Builds the StreamsGroupDescribe result for a group that is missing or unavailable. */
export function missingStreamsGroup(groupId: string, error: ErrorName): StreamsGroupDescription {
  const topology = { epoch: -1, subtopologies: [] };
  return { error, groupId, state: 'Empty', epoch: 0, assignmentEpoch: 0, topology, members: [] };
}

/** Describes a streams group from the given image, the cluster's topics and the task offsets that members reported. */
export function describeStreamsGroup(
  image: GroupsImage,
  groupId: string,
  {
    topics,
    notes,
  }: { readonly topics: TopicsView; readonly notes: Pick<StreamsTransientState, 'restored'> | undefined },
): StreamsGroupDescription {
  const group = image.group(groupId)?.streams;
  const topology = group?.topology;
  if (group === undefined || topology === undefined) return missingStreamsGroup(groupId, 'GROUP_ID_NOT_FOUND');
  const { epoch, assignmentEpoch, members, positions, targets } = group;
  return {
    error: 'NONE',
    groupId,
    state: streamsStateOf(group),
    epoch,
    assignmentEpoch,
    topology: countedTopology(topology, topics),
    members: [...members].map(([memberId, member]) => {
      const position = positions.get(memberId) ?? INITIAL_STREAMS_ASSIGNMENT;
      const { offsets = NO_OFFSETS, endOffsets = NO_OFFSETS } = notes?.restored.get(memberId) ?? {};
      const assigned = tasksOf(position.assigned);
      const target = targets.get(memberId) ?? NO_TASKS;
      const reads = inputPartitionsOf(assigned.active, topology, topics);
      return { ...member, memberId, epoch: position.epoch, assigned, target, reads, offsets, endOffsets };
    }),
  };
}

function countedTopology(topology: Topology, topics: TopicsView): Topology {
  const configured = configureTopology(topology, topics);
  if (!configured.ok || configured.value.problem !== undefined) return topology;
  const counted = (internal: readonly InternalTopic[]): readonly InternalTopic[] =>
    internal.map((topic) => ({ ...topic, partitions: topics.byName(topic.name)?.partitionCount ?? topic.partitions }));
  return {
    ...topology,
    subtopologies: topology.subtopologies.map((subtopology) => ({
      ...subtopology,
      stateChangelogTopics: counted(subtopology.stateChangelogTopics),
      repartitionSourceTopics: counted(subtopology.repartitionSourceTopics),
    })),
  };
}
