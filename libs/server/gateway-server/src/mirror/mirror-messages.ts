// Converts links, mirror topics and their partitions to the messages of the admin API.
import type { MessageInitShape } from '@bufbuild/protobuf';
import { durationFromMs } from '@bufbuild/protobuf/wkt';
import { mirrorLinkName, topicName, type AdminCall } from '@milena/admin-api';
import { isReadOnlyMirror, type MetadataImage, type MirrorLink } from '@milena/metadata';
import { linkCoordinator, type LinkTopic } from '@milena/mirror';
import { NO_NODE, NO_OFFSET } from '@milena/model';
import {
  MirrorPartition_Stop_Reason as Reason,
  type MirrorLinkSchema,
  type MirrorPartitionSchema,
  type MirrorTopicSchema,
} from '@milena/proto/admin/mirror';
import { timestampMessage } from '../timestamp';
import type { LinkScope } from './link-scope';
import { settingsMessage } from './link-settings';
import { partitionProgress, topicProgress, totalProgress, type MirrorProgress } from './mirror-progress';
import { LINK_STATES, TOPIC_STATES } from './mirror-states';
import type { MirrorStatus } from './mirror-status';

/** The number of groups that `waiting_for` names. */
const NAMED_GROUPS_MAX = 5;
const STOP_REASONS = {
  'source-truncated': Reason.SOURCE_TRUNCATED,
  'invalid-batch': Reason.INVALID_BATCH,
  'tombstones-expired': Reason.TOMBSTONES_EXPIRED,
};

const int64 = (value: number | undefined) => (value === undefined ? undefined : BigInt(value));
const timeOf = (ms = -1) => (ms < 0 ? undefined : timestampMessage(ms));

function progressFields({ lag, lagMs, missedOffsetCount, truncatedOffsetCount }: Omit<MirrorProgress, 'error'>) {
  return {
    lag: int64(lag),
    lagDuration: lagMs === undefined ? undefined : durationFromMs(lagMs),
    missedOffsetCount: BigInt(missedOffsetCount),
    truncatedOffsetCount: BigInt(truncatedOffsetCount),
  };
}

/** The fields of a link that the metadata has, without its secrets. */
export function storedLinkMessage({ name, id, version, sourceClusterId, state, settings }: MirrorLink) {
  return {
    name: mirrorLinkName(name),
    uid: id,
    version: BigInt(version),
    sourceClusterId,
    state: LINK_STATES[state],
    settings: settingsMessage(settings),
  };
}

/** A link with the totals of `topics`, which must be all its topics. */
export function linkMessage(
  { image, link, topics }: LinkScope,
  status: MirrorStatus,
  { access }: Pick<AdminCall, 'access'>,
): MessageInitShape<typeof MirrorLinkSchema> {
  const all = topics.map((each) => ({
    ...topicProgress(image, status, each),
    isReadOnly: isReadOnlyMirror(each.mirror),
  }));
  const readOnly = all.filter(({ isReadOnly }) => isReadOnly);
  const { lag, lagMs, stoppedPartitionCount } = totalProgress(readOnly);
  const reported = status.link(link.id);
  const { lastSuccessMs, errors = [], warnings = [], omittedWarningCount = 0 } = reported.ok ? reported.value : {};
  // A caller that can promote the link must see all its problems.
  const isVisible = ({ topic, groupId }: (typeof warnings)[number]): boolean =>
    access.may('ALTER', 'CLUSTER') ||
    ((topic === '' || access.may('DESCRIBE', 'TOPIC', topic)) &&
      (groupId === '' || access.may('DESCRIBE', 'GROUP', groupId)));
  const visible = warnings.filter(isVisible);
  const hiddenCount = omittedWarningCount + warnings.length - visible.length;
  return {
    ...storedLinkMessage(link),
    ...progressFields({ ...totalProgress(all), lag, lagMs }),
    topicCount: all.length,
    readOnlyTopicCount: readOnly.length,
    failingTopicCount: readOnly.filter(({ error }) => error !== '').length,
    stoppedPartitionCount,
    coordinatorId: linkCoordinator(image, link.id),
    lastSyncTime: timeOf(lastSuccessMs),
    errorMessage: reported.ok ? errors.map(({ message }) => message).join('; ') : reported.error.message,
    problems: [
      ...visible.map(({ message }) => message),
      ...(hiddenCount > 0 ? [`${hiddenCount} more problems are not shown.`] : []),
    ],
  };
}

export function mirrorTopicMessage(
  { image, link }: LinkScope,
  status: MirrorStatus,
  each: LinkTopic,
): MessageInitShape<typeof MirrorTopicSchema> {
  const { name, partitionCount, mirror } = each;
  const progress = topicProgress(image, status, each);
  const reported = status.link(link.id);
  const warnings = reported.ok && !isReadOnlyMirror(mirror) ? reported.value.warnings : [];
  const late = warnings.find((warning) => warning.kind === 'source-written' && warning.topic === name);
  return {
    name: topicName(name),
    mirrorLink: mirrorLinkName(link.name),
    state: TOPIC_STATES[mirror.state],
    stateTime: timeOf(mirror.changedAtMs),
    partitionCount,
    ...progressFields(progress),
    errorMessage: progress.error,
    stoppedPartitionCount: progress.stoppedPartitionCount,
    waitingFor:
      mirror.state === 'promoting' ? waitingFor(reported, mirror.promotion?.id) : unconfirmedCutover(image, each),
    lateOffsetCount: BigInt(late?.offsetCount ?? 0),
  };
}

function waitingFor(reported: ReturnType<MirrorStatus['link']>, promotionId: string | undefined): string {
  if (!reported.ok) return `The promotion needs the link coordinator, but ${reported.error.message}.`;
  const promotion = reported.value.promotions.find((each) => each.promotionId === promotionId);
  if (promotion === undefined) return 'The link coordinator has not checked the source yet.';
  const { message, activeSourceGroups: groups } = promotion;
  if (groups.length === 0) return message;
  const named = `${groups.slice(0, NAMED_GROUPS_MAX).join(', ')}${groups.length > NAMED_GROUPS_MAX ? ' and others' : ''}`;
  return `${message} These groups still have members in the source, whose later commits will not be mirrored: ${named}.`;
}

/** Until a leader has confirmed the cutover, it may still reject writes, with an error that producers do not retry. */
function unconfirmedCutover(image: MetadataImage, { id }: LinkTopic): string {
  for (const [index, { cutover }] of image.mirrorPartitions(id))
    if (cutover?.mirrorStableOffset === NO_OFFSET)
      return `The leader of partition ${index} has not confirmed the cutover yet.`;
  return '';
}

export function mirrorPartitionMessage(
  { image }: LinkScope,
  status: MirrorStatus,
  each: LinkTopic,
  index: number,
): MessageInitShape<typeof MirrorPartitionSchema> {
  const { id, name, mirror } = each;
  const progress = partitionProgress(image, status, each, index);
  const stored = image.mirrorPartition(id, index);
  const stop = progress.stoppedPartitionCount > 0 ? stored?.stop : undefined;
  const leader = image.partition(id, index)?.leader;
  return {
    topic: topicName(name),
    partitionIndex: index,
    leaderId: leader === NO_NODE ? undefined : leader,
    startOffset: int64(isReadOnlyMirror(mirror) ? status.partition(id, index)?.logStartOffset : undefined),
    endOffset: int64(progress.endOffset),
    lastStableOffset: int64(progress.stableOffset),
    sourceEndOffset: int64(progress.sourceEndOffset),
    ...progressFields(progress),
    errorMessage: progress.error,
    stop: stop && { reason: STOP_REASONS[stop.reason], offset: BigInt(stop.offset), endOffset: BigInt(stop.endOffset) },
    lastLossTime: timeOf(stored?.lastLossAtMs),
  };
}
