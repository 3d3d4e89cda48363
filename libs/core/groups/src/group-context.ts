import type { GroupsImage } from '@milena/group-metadata';
import type { Logger } from '@milena/platform';
import type { Deadlines } from './deadlines';
import type { ConsumerGroupTimes, GroupSettings, ShareGroupSettings, StreamsGroupTimes } from './group-settings';
import type { Moment } from './moment';
import type { Outbox } from './outbox';
import type { TopicsView } from './topics-view';

/** What the steps of a coordinator work with. */
export interface GroupContext {
  readonly settings: GroupSettings;
  /** Times of a group of the KIP-848 protocol, as they are configured now. */
  consumerTimes(groupId: string): ConsumerGroupTimes;
  /** The same of a share group. */
  shareSettings(groupId: string): ShareGroupSettings;
  /** The same of a group of Kafka Streams. */
  streamsTimes(groupId: string): StreamsGroupTimes;
  topics(): TopicsView;
  readonly deadlines: Deadlines;
  readonly outbox: Outbox;
  readonly logger: Logger;
  /** Time of the input at work. */
  now(): Moment;
  /** What is kept, uncommitted records included. */
  image(): GroupsImage;
  /** A member id nobody has, that begins with what is given. */
  newMemberId(prefix: string): string;
}
