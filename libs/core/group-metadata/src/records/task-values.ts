import { addToSet } from '@milena/coordinator';
import { streamsGroupCurrentMemberValue, streamsGroupTargetMemberValue } from '@milena/kafka-protocol';
import type { MemberState } from '../consumer-groups/consumer-group';
import type { HeldPartitions, Partitions } from '../consumer-groups/partitions';
import type { StreamsPosition } from '../streams-groups/streams-group';
import type { Tasks } from '../streams-groups/tasks';

/** Kafka's numbers of the states of members, in order. */
const STATES: readonly MemberState[] = ['stable', 'unrevoked', 'unreleased'];
const UNKNOWN_STATE = 127;

interface WireTasks {
  readonly subtopologyId: string;
  readonly partitions: readonly number[];
}
type WireHeld = WireTasks & { readonly assignmentEpochs: readonly number[] | null };

/** Tasks of one role as messages list them: subtopologies and partitions in order. */
export function encodeTasks(tasks: Partitions): readonly WireTasks[] {
  return [...tasks]
    .map(([subtopologyId, partitions]) => ({
      subtopologyId,
      partitions: [...partitions].sort((left, right) => left - right),
    }))
    .sort(bySubtopology);
}

/** Reads them; a subtopology may be named twice. */
export function decodeTasks(listed: readonly WireTasks[]): Partitions {
  const tasks = new Map<string, Set<number>>();
  for (const { subtopologyId, partitions } of listed) {
    if (partitions.length > 0) addToSet(tasks, subtopologyId, partitions);
  }
  return tasks;
}

/** The tasks that a member is to have, in Kafka's bytes. */
export function encodeTarget({ active, standby, warmup }: Tasks): Buffer {
  return streamsGroupTargetMemberValue.encode(0, {
    activeTasks: encodeTasks(active),
    standbyTasks: encodeTasks(standby),
    warmupTasks: encodeTasks(warmup),
  });
}

/** Reads them. */
export function decodeTarget(bytes: Buffer): Tasks {
  const { activeTasks, standbyTasks, warmupTasks } = streamsGroupTargetMemberValue.decode(bytes);
  return { active: decodeTasks(activeTasks), standby: decodeTasks(standbyTasks), warmup: decodeTasks(warmupTasks) };
}

/** The tasks that a member has, in Kafka's bytes. */
export function encodeStreamsPosition({ epoch, previousEpoch, state, assigned, revoking }: StreamsPosition): Buffer {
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

/** Reads them. Before 4.3 Kafka did not say when a task was given: the member's epoch is the latest it can have been. */
export function decodeStreamsPosition(bytes: Buffer): StreamsPosition {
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

function encodeHeld(held: HeldPartitions, hasEpochs: boolean): readonly WireHeld[] {
  return [...held]
    .map(([subtopologyId, partitions]) => {
      const entries = [...partitions].sort(([left], [right]) => left - right);
      const assignmentEpochs = hasEpochs ? entries.map(([, epoch]) => epoch) : null;
      return { subtopologyId, partitions: entries.map(([partition]) => partition), assignmentEpochs };
    })
    .sort(bySubtopology);
}

function decodeHeld(listed: readonly WireHeld[], since: number): HeldPartitions {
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
