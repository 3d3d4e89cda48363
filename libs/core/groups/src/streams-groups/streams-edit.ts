import {
  replayStreamsGroup,
  type CoordinatorRecord,
  type StreamsGroup,
  type StreamsGroupChange,
  type StreamsMember,
  type StreamsCurrentAssignment,
  type Tasks,
} from '@milena/group-metadata';
import type { StreamsGroupSettings, StreamsGroupTimes } from '../group-settings';
import type { TopicsView } from '../topics-view';
import type { ConfiguredTopologies } from './configured-topology';

/** The configuration, topic metadata and time that streams group decisions depend on. */
export interface StreamsGroupEnvironment {
  readonly settings: StreamsGroupSettings;
  readonly times: StreamsGroupTimes;
  readonly topics: TopicsView;
  readonly topologies: ConfiguredTopologies;
  /** Wall-clock time in ms. */
  readonly nowMs: number;
}

/** A pending change to a streams group: the records to write, and the group with those records applied. */
export class StreamsEdit {
  readonly records: CoordinatorRecord[];

  constructor(
    readonly groupId: string,
    public group: StreamsGroup,
    readonly around: StreamsGroupEnvironment,
    /** Records to write ahead of the change. */
    before: readonly CoordinatorRecord[] = [],
  ) {
    this.records = [...before];
  }

  write(change: StreamsGroupChange): void {
    this.records.push({ ...change, groupId: this.groupId });
    this.group = replayStreamsGroup(this.group, change);
  }

  writeMember(memberId: string, value: StreamsMember | undefined): void {
    this.write({ type: 'StreamsGroupMember', memberId, value });
  }

  writeCurrentAssignment(memberId: string, value: StreamsCurrentAssignment | undefined): void {
    this.write({ type: 'StreamsGroupCurrentMember', memberId, value });
  }

  writeTarget(memberId: string, value: Tasks | undefined): void {
    this.write({ type: 'StreamsGroupTargetMember', memberId, value });
  }
}
