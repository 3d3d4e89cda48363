import type { MirrorLinkState, MirrorTopicState } from '@milena/metadata';
import { MirrorLink_State as Link, MirrorTopic_State as Topic } from '@milena/proto/admin/mirror';

/** The states of a link in the admin API. */
export const LINK_STATES: Readonly<Record<MirrorLinkState, Link>> = {
  active: Link.ACTIVE,
  paused: Link.PAUSED,
  promoting: Link.PROMOTING,
  promoted: Link.PROMOTED,
  'failed-over': Link.FAILED_OVER,
};

/** The states of a mirror topic in the admin API. */
export const TOPIC_STATES: Readonly<Record<MirrorTopicState, Topic>> = {
  mirroring: Topic.MIRRORING,
  paused: Topic.PAUSED,
  promoting: Topic.PROMOTING,
  failed: Topic.FAILED,
  promoted: Topic.PROMOTED,
  'failed-over': Topic.FAILED_OVER,
};
