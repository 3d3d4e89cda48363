import {
  replayConsumerGroup,
  type ConsumerGroup,
  type ConsumerGroupChange,
  type ConsumerMember,
  type CoordinatorRecord,
  type MemberPosition,
} from '@milena/group-metadata';
import type { Uuid } from '@milena/model';
import type { ConsumerGroupTimes, ConsumerGroupSettings } from '../group-settings';
import type { TopicsView } from '../topics-view';
import { topicIdsOf, type TopicsHashes } from './subscriptions';

/** What decisions about a group look at besides the group. */
export interface GroupSurroundings {
  readonly settings: ConsumerGroupSettings;
  readonly times: ConsumerGroupTimes;
  readonly topics: TopicsView;
  readonly hashes: TopicsHashes;
  /** Wall clock, milliseconds. */
  readonly nowMs: number;
}

/** A decision in the making: the records it writes, and the group with all of them. */
export class GroupEdit {
  readonly records: CoordinatorRecord[];

  constructor(
    readonly groupId: string,
    public group: ConsumerGroup,
    readonly around: GroupSurroundings,
    /** Records that come first. */
    before: readonly CoordinatorRecord[] = [],
  ) {
    this.records = [...before];
  }

  write(change: ConsumerGroupChange): void {
    this.records.push({ ...change, groupId: this.groupId });
    this.group = replayConsumerGroup(this.group, change);
  }

  writeMember(memberId: string, value: ConsumerMember | undefined): void {
    this.write({ type: 'ConsumerGroupMember', memberId, value });
  }

  writePosition(memberId: string, value: MemberPosition | undefined): void {
    this.write({ type: 'ConsumerGroupCurrentMember', memberId, value });
  }

  /** Topics that a member reads now. */
  topicIdsOf(memberId: string): ReadonlySet<Uuid> {
    const member = this.group.members.get(memberId);
    return member === undefined ? new Set() : topicIdsOf(this.group, member, this.around.topics);
  }

  /** Begins the group's next epoch, in which partitions are shared anew. */
  bumpEpoch(): void {
    const value = { epoch: this.group.epoch + 1, topicsHash: this.topicsHash() };
    this.write({ type: 'ConsumerGroupMetadata', value });
  }

  topicsHash(): number {
    return this.around.hashes.hash(this.groupId, this.group, this.around.topics);
  }
}
