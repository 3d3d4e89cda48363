import { streamsGroupCurrentMemberValue, streamsGroupTargetMemberValue } from '@milena/kafka-protocol';
import { addToSet } from '@milena/model';
import type { MemberState } from '../consumer-groups/consumer-group';
import type { OwnedPartitions, Partitions } from '../consumer-groups/partitions';
import type { StreamsCurrentAssignment } from '../streams-groups/streams-group';
import type { Tasks } from '../streams-groups/tasks';

/** Member states, indexed by Kafka's numeric codes. */
const STATES: readonly MemberState[] = ['stable', 'unrevoked', 'unreleased'];
const UNKNOWN_STATE = 127;

interface WireTasks {
  readonly subtopologyId: string;
  readonly partitions: readonly number[];
}
type WireHeld = WireTasks & { readonly assignmentEpochs: readonly number[] | null };

/** Converts the tasks of one role to the lists of the wire format, sorted by subtopology and partition. */
export function encodeTasks(tasks: Partitions): readonly WireTasks[] {
  return [...tasks]
    .map(([subtopologyId, partitions]) => ({
      subtopologyId,
      partitions: [...partitions].sort((left, right) => left - right),
    }))
    .sort(bySubtopology);
}

/** Converts the task lists of the wire format to `Partitions`. A subtopology may be listed more than once. */
export function decodeTasks(listed: readonly WireTasks[]): Partitions {
  const tasks = new Map<string, Set<number>>();
  for (const { subtopologyId, partitions } of listed) {
    if (partitions.length > 0) addToSet(tasks, subtopologyId, partitions);
  }
  return tasks;
}

/** Serializes a streams member's target assignment in Kafka's format. */
export function encodeTarget({ active, standby, warmup }: Tasks): Buffer {
  return streamsGroupTargetMemberValue.encode(0, {
    activeTasks: encodeTasks(active),
    standbyTasks: encodeTasks(standby),
    warmupTasks: encodeTasks(warmup),
  });
}

/** Deserializes a streams member's target assignment. */
export function decodeTarget(bytes: Buffer): Tasks {
  const { activeTasks, standbyTasks, warmupTasks } = streamsGroupTargetMemberValue.decode(bytes);
  return { active: decodeTasks(activeTasks), standby: decodeTasks(standbyTasks), warmup: decodeTasks(warmupTasks) };
}

/** Serializes a streams member's current assignment in Kafka's format. */
export function encodeStreamsAssignment({
  epoch,
  previousEpoch,
  state,
  assigned,
  revoking,
}: StreamsCurrentAssignment): Buffer {
  return streamsGroupCurrentMemberValue.encode(0, {
    memberEpoch: epoch,
    previousMemberEpoch: previousEpoch,
    state: state === 'unknown' ? UNKNOWN_STATE : STATES.indexOf(state),
    activeTasks: encodeHeld(assigned.active, true),
    standbyTasks: encodeHeld(assigned.standby, false),
    warmupTasks: encodeHeld(assigned.warmup, false),
    activeTasksPendingRevocation: encodeHeld(revoking.active, true),
    standbyTasksPendingRevocation: encodeHeld(revoking.standby, false),
    warmupTasksPendingRevocation: encodeHeld(revoking.warmup, false),
  });
}

/**
 * Deserializes a streams member's current assignment. Kafka before 4.3 did not store assignment epochs; the member
 * epoch, their upper bound, is used instead.
 */
export function decodeStreamsAssignment(bytes: Buffer): StreamsCurrentAssignment {
  const value = streamsGroupCurrentMemberValue.decode(bytes);
  const since = Math.max(value.memberEpoch, 0);
  return {
    epoch: value.memberEpoch,
    previousEpoch: value.previousMemberEpoch,
    state: STATES[value.state] ?? 'unknown',
    assigned: {
      active: decodeHeld(value.activeTasks, since),
      standby: decodeHeld(value.standbyTasks, 0),
      warmup: decodeHeld(value.warmupTasks, 0),
    },
    revoking: {
      active: decodeHeld(value.activeTasksPendingRevocation, since),
      standby: decodeHeld(value.standbyTasksPendingRevocation, 0),
      warmup: decodeHeld(value.warmupTasksPendingRevocation, 0),
    },
  };
}

function encodeHeld(held: OwnedPartitions, hasEpochs: boolean): readonly WireHeld[] {
  return [...held]
    .map(([subtopologyId, partitions]) => {
      const entries = [...partitions].sort(([left], [right]) => left - right);
      const assignmentEpochs = hasEpochs ? entries.map(([, epoch]) => epoch) : null;
      return { subtopologyId, partitions: entries.map(([partition]) => partition), assignmentEpochs };
    })
    .sort(bySubtopology);
}

function decodeHeld(listed: readonly WireHeld[], since: number): OwnedPartitions {
  return new Map(
    listed.map(({ subtopologyId, partitions, assignmentEpochs }) => [
      subtopologyId,
      new Map(partitions.map((partition, index) => [partition, assignmentEpochs?.[index] ?? since])),
    ]),
  );
}

function bySubtopology(left: WireTasks, right: WireTasks): number {
  return left.subtopologyId < right.subtopologyId ? -1 : 1;
}
