import {
  replayConsumerGroup,
  type ConsumerGroup,
  type ConsumerGroupChange,
  type ConsumerMember,
  type CoordinatorRecord,
  type CurrentAssignment,
} from '@milena/group-metadata';
import { invariant, type Uuid } from '@milena/model';
import type { ConsumerGroupTimes, ConsumerGroupSettings } from '../group-settings';
import type { TopicsView } from '../topics-view';
import { topicIdsOf, type TopicsHashes } from './subscriptions';

/** The configuration, topic metadata and time that consumer group decisions depend on. */
export interface ConsumerGroupEnvironment {
  readonly settings: ConsumerGroupSettings;
  readonly times: ConsumerGroupTimes;
  readonly topics: TopicsView;
  readonly hashes: TopicsHashes;
  /** Wall-clock time in ms. */
  readonly nowMs: number;
}

/** A pending change to a consumer group: the records to write, and the group with those records applied. */
export class GroupEdit {
  readonly records: CoordinatorRecord[];

  constructor(
    readonly groupId: string,
    public group: ConsumerGroup,
    readonly around: ConsumerGroupEnvironment,
    /** Records to write ahead of the change. */
    before: readonly CoordinatorRecord[] = [],
  ) {
    this.records = [...before];
  }

  write(change: ConsumerGroupChange): void {
    if (change.type === 'ConsumerGroupTargetMetadata' && change.value !== undefined) {
      const facts = { groupId: this.groupId, groupEpoch: this.group.epoch, ...change.value };
      invariant(facts.assignmentEpoch === facts.groupEpoch, 'a new target assignment must have the group epoch', facts);
    }
    this.records.push({ ...change, groupId: this.groupId });
    this.group = replayConsumerGroup(this.group, change);
  }

  writeMember(memberId: string, value: ConsumerMember | undefined): void {
    this.write({ type: 'ConsumerGroupMember', memberId, value });
  }

  writeCurrentAssignment(memberId: string, value: CurrentAssignment | undefined): void {
    this.write({ type: 'ConsumerGroupCurrentMember', memberId, value });
  }

  /** Returns the ids of the existing topics that a member subscribes to. */
  topicIdsOf(memberId: string): ReadonlySet<Uuid> {
    const member = this.group.members.get(memberId);
    return member === undefined ? new Set() : topicIdsOf(this.group, member, this.around.topics);
  }

  /** Bumps the group epoch, which calls for a new target assignment. */
  bumpEpoch(): void {
    const value = { epoch: this.group.epoch + 1, topicsHash: this.topicsHash() };
    this.write({ type: 'ConsumerGroupMetadata', value });
  }

  topicsHash(): number {
    return this.around.hashes.hash(this.groupId, this.group, this.around.topics);
  }
}
