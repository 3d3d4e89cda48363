import type { GroupsImage } from '@milena/group-metadata';
import type { Logger } from '@milena/platform';
import type { Deadlines } from './deadlines';
import type { ConsumerGroupTimes, GroupSettings, ShareGroupSettings, StreamsGroupTimes } from './group-settings';
import type { Moment } from './moment';
import type { Outbox } from './outbox';
import type { TopicsView } from './topics-view';

/** The settings, state and outputs that the group coordinator's request handlers use. */
export interface GroupContext {
  readonly settings: GroupSettings;
  /** Returns the current timing configuration of a consumer group (KIP-848). */
  consumerTimes(groupId: string): ConsumerGroupTimes;
  /** Returns the current configuration of a share group. */
  shareSettings(groupId: string): ShareGroupSettings;
  /** Returns the current configuration of a streams group. */
  streamsTimes(groupId: string): StreamsGroupTimes;
  topics(): TopicsView;
  readonly deadlines: Deadlines;
  readonly outbox: Outbox;
  /** The deleted topics whose offsets are still being deleted, each with the groups that have since committed under its name. */
  readonly deletedTopics: Map<string, Set<string>>;
  readonly logger: Logger;
  /** Returns the time of the event being processed. */
  now(): Moment;
  /** Returns the latest group state, including uncommitted records. */
  image(): GroupsImage;
  /** Generates a unique member id with the given prefix. */
  newMemberId(prefix: string): string;
}
