import { durationMs, type Duration } from '@bufbuild/protobuf/wkt';
import {
  MirrorLink_State as LinkState,
  MirrorTopic_State as TopicState,
  type MirrorLink,
  type MirrorTopic,
} from '@milena/proto/admin/mirror';
import type { ReactNode } from 'react';
import { formatCount, plural, UNKNOWN } from '../../format/numbers';
import { formatDuration } from '../../format/time';
import { Badge, type Tone } from '../../ui/notices';

type Label = readonly [text: string, tone: Tone];

const LINK_STATES: ReadonlyMap<LinkState, Label> = new Map([
  [LinkState.ACTIVE, ['active', 'info']],
  [LinkState.PAUSED, ['paused', 'warning']],
  [LinkState.PROMOTING, ['promoting', 'warning']],
  [LinkState.PROMOTED, ['promoted', 'neutral']],
  [LinkState.FAILED_OVER, ['failed over', 'neutral']],
]);

const TOPIC_STATES: ReadonlyMap<TopicState, Label> = new Map([
  [TopicState.MIRRORING, ['mirroring', 'info']],
  [TopicState.PAUSED, ['paused', 'warning']],
  [TopicState.PROMOTING, ['promoting', 'warning']],
  [TopicState.FAILED, ['failed', 'danger']],
  [TopicState.PROMOTED, ['promoted', 'neutral']],
  [TopicState.FAILED_OVER, ['failed over', 'neutral']],
]);

/** The id in a resource name such as `mirrorLinks/prod` or `topics/orders`. */
export const idOf = (name: string): string => name.slice(name.indexOf('/') + 1);

export const formatLagTime = (lag: Duration | undefined): string =>
  lag === undefined ? UNKNOWN : formatDuration(durationMs(lag));

function StateBadge({ label = ['unknown', 'neutral'] }: { readonly label: Label | undefined }): ReactNode {
  return <Badge tone={label[1]}>{label[0]}</Badge>;
}

/** The state of a link, and its problems. */
export function LinkBadges({ link }: { readonly link: MirrorLink }): ReactNode {
  const { state, errorMessage, failingTopicCount } = link;
  return (
    <>
      <StateBadge label={LINK_STATES.get(state)} /> {errorMessage !== '' && <Badge tone="danger">sync fails</Badge>}{' '}
      {failingTopicCount > 0 && <Badge tone="danger">{plural(failingTopicCount, 'failing topic')}</Badge>}
    </>
  );
}

/** The state of a mirror topic, and the number of its stopped partitions. */
export function TopicBadges({ topic }: { readonly topic: MirrorTopic }): ReactNode {
  const { state, stoppedPartitionCount } = topic;
  return (
    <>
      <StateBadge label={TOPIC_STATES.get(state)} />{' '}
      {stoppedPartitionCount > 0 && <Badge tone="danger">{formatCount(stoppedPartitionCount)} stopped</Badge>}
    </>
  );
}

/** Sentences about the records that a mirror topic or partition lacks. */
export function lossesOf(counts: {
  readonly missedOffsetCount: bigint;
  readonly truncatedOffsetCount: bigint;
  readonly lateOffsetCount?: bigint;
}): readonly string[] {
  const { missedOffsetCount: missed, truncatedOffsetCount: truncated, lateOffsetCount: late = 0n } = counts;
  return [
    ...(missed > 0n ? [`The source deleted ${plural(missed, 'offset')} that the mirror had not fetched.`] : []),
    ...(truncated > 0n ? [`The mirror deleted ${plural(truncated, 'offset')} to follow the source.`] : []),
    ...(late > 0n ? [`The source has ${plural(late, 'offset')} beyond the cutover.`] : []),
  ];
}
