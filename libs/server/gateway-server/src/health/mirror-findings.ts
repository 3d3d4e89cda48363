import { mirrorLinkName, topicName, type AdminCall } from '@milena/admin-api';
import type { Plain } from '@milena/cluster-protocol';
import {
  isReadOnlyMirror,
  type MetadataImage,
  type MirrorLink,
  type MirrorPartition,
  type MirrorTopic,
} from '@milena/metadata';
import type { MirrorStepError, MirrorWarning } from '@milena/proto/broker/broker_mirror_coordinator';
import type { GatewayContext } from '../gateway-context';
import { topicsOfLink } from '../mirror/link-scope';
import { queryMirrorStatus, type MirrorStatus } from '../mirror/mirror-status';
import { agreeing, named, partitionsOf, type Finding } from './finding';

/** A mirror topic, with the partitions about which the metadata log has a record. */
interface Topic extends MirrorTopic {
  readonly name: string;
  readonly partitionCount: number;
  readonly partitions: readonly MirrorPartition[];
}

/** What a health check has learnt about one link. */
interface LinkState {
  readonly link: MirrorLink;
  /** Sorted by name. */
  readonly topics: readonly Topic[];
  readonly status: MirrorStatus;
  readonly warnings: readonly Plain<MirrorWarning>[];
  /** The errors that are due to be reported. */
  readonly errors: readonly Plain<MirrorStepError>[];
  readonly delayMs: number;
  /** Losses before this time are no longer reported. */
  readonly lossesSinceMs: number;
}

/** The problem and the action for each `MirrorStepError.cause`. `LINK` stands for the name of the link. */
const LINK_ERRORS: ReadonlyMap<string, readonly [problem: string, action: string]> = new Map([
  [
    'other-cluster',
    [
      'finds another cluster at the address of its source',
      'Correct the address with `milena mirror update LINK`. If the source is lost, run `milena mirror failover LINK`.',
    ],
  ],
  [
    'authentication',
    [
      'fails to authenticate to its source',
      'Correct the user at the source, or pass other credentials with `milena mirror update LINK --source-config FILE`.',
    ],
  ],
  [
    'unreachable',
    [
      'cannot reach its source',
      'Restore the source or the connection to it. If the source is lost, run `milena mirror failover LINK`.',
    ],
  ],
  ['authorization', ['lacks a permission at its source', "Grant it to the link's user."]],
]);
const OTHER_ERROR = ['fails to sync with its source', 'The link retries by itself.'] as const;

/** Describes the problems of all links. A cluster without links causes no request. */
export async function mirrorFindings(
  context: GatewayContext,
  image: MetadataImage,
  call: AdminCall,
): Promise<readonly Finding[]> {
  const links = [...image.mirrorLinks.values()].sort(byName);
  const scope = { linkIds: links.map(({ id }) => id), topics: [...image.mirrorTopics.values()] };
  const status = await queryMirrorStatus(context, image, scope, call);
  const nowMs = context.platform.clock.wallMs();
  const delayMs = context.server.number('admin.health.mirror.delay.ms');
  const lossesSinceMs = nowMs - context.server.number('admin.health.mirror.loss.ms');
  return links.flatMap((link) => {
    const reported = status.link(link.id);
    const { warnings = [], errors = [] } = reported.ok ? reported.value : {};
    const lasting = errors.filter(({ sinceMs }) => nowMs - sinceMs >= delayMs);
    const state = { link, topics: topicsOf(image, link), status, warnings, errors: lasting, delayMs, lossesSinceMs };
    return [failing, stopped, failed, sourceWritten, recordsLost, lagging, skipped, paused].flatMap((find) =>
      find(state),
    );
  });
}

const byName = (left: { readonly name: string }, right: { readonly name: string }): number =>
  left.name < right.name ? -1 : 1;
const namesOf = (topics: readonly Topic[]): readonly string[] => topics.map(({ name }) => name);
const offsets = (count: number): string => `${count} ${agreeing(count, 'offset', 'offsets')}`;
const sum = (counts: readonly number[]): number => counts.reduce((total, count) => total + count, 0);

function topicsOf(image: MetadataImage, link: MirrorLink): readonly Topic[] {
  return topicsOfLink(image, link).map(({ id, name, partitionCount, mirror }) => {
    const partitions = [...image.mirrorPartitions(id)].map(([, partition]) => partition);
    return { ...mirror, name, partitionCount, partitions };
  });
}

/** Returns one finding, or none if no topic is affected. */
function about(
  { name }: MirrorLink,
  topics: readonly string[],
  finding: Omit<Finding, 'resources'>,
): readonly Finding[] {
  if (topics.length === 0) return [];
  const resources = [mirrorLinkName(name), ...topics.map(topicName)];
  return [{ ...finding, action: finding.action.replaceAll('LINK', name), resources }];
}

function failing({ link, errors }: LinkState): readonly Finding[] {
  if (errors.length === 0) return [];
  const known = [...LINK_ERRORS].find(([cause]) => errors.some((error) => error.cause === cause));
  const [problem, action] = known?.[1] ?? OTHER_ERROR;
  return [
    {
      code: 'MIRROR_LINK_FAILING',
      problem: `Link ${link.name} ${problem}, so its topics or group offsets fall behind.`,
      action: `\`milena mirror describe LINK\` shows the error. ${action}`.replaceAll('LINK', link.name),
      resources: [mirrorLinkName(link.name)],
    },
  ];
}

function stopped({ link, topics }: LinkState): readonly Finding[] {
  const stopsFor = (reason: string) => {
    const stopsOf = ({ partitions }: Topic) =>
      partitions.flatMap(({ stop }) => (stop?.reason === reason ? [stop] : []));
    const affected = topics.filter(
      (topic) => isReadOnlyMirror(topic) && topic.state !== 'failed' && stopsOf(topic).length > 0,
    );
    const stops = affected.flatMap(stopsOf);
    const subject = `Link ${link.name} has stopped mirroring ${partitionsOf(stops.length, namesOf(affected))}`;
    return { names: namesOf(affected), subject, size: sum(stops.map(({ offset, endOffset }) => endOffset - offset)) };
  };
  const truncated = stopsFor('source-truncated');
  const invalid = stopsFor('invalid-batch');
  const expired = stopsFor('tombstones-expired');
  return [
    ...about(link, truncated.names, {
      code: 'MIRROR_STOPPED',
      problem: `${truncated.subject}, because the source has lost ${offsets(truncated.size)} that the mirror has.`,
      action:
        '`milena mirror describe LINK --partitions` shows the offsets. Save those records if you need them. ' +
        '`milena mirror resume LINK --topic TOPIC --truncate` then deletes them, and continues.',
    }),
    ...about(link, invalid.names, {
      code: 'MIRROR_STOPPED',
      problem: `${invalid.subject}, because the source has a batch that cannot be mirrored.`,
      action:
        '`milena mirror describe LINK --partitions` shows the batch. When the source has deleted it, run `milena mirror resume LINK --topic TOPIC`.',
    }),
    ...about(link, expired.names, {
      code: 'MIRROR_STOPPED',
      problem: `${expired.subject}, because the source may have removed tombstones and transaction markers that were not mirrored.`,
      action:
        'If the source still works, run `milena topic delete TOPIC`; the link then copies the topic again. To accept deleted keys and aborted records in the mirror instead, run `milena mirror resume LINK --topic TOPIC --accept-missed-tombstones`.',
    }),
  ];
}

function failed({ link, topics }: LinkState): readonly Finding[] {
  const names = namesOf(topics.filter(({ state }) => state === 'failed'));
  return about(link, names, {
    code: 'MIRROR_TOPIC_FAILED',
    problem: `The source of link ${link.name} has deleted or re-created ${named('topic', names)}. The mirrored records are retained.`,
    action:
      'To keep the records, run `milena mirror failover LINK --topic TOPIC`. Otherwise run `milena topic delete TOPIC`; the link then mirrors a new topic with that name.',
  });
}

const warnedTopics = (warnings: LinkState['warnings'], kind: string): readonly string[] =>
  [...new Set(warnings.filter((each) => each.kind === kind).map(({ topic }) => topic))].sort();

function sourceWritten({ link, warnings }: LinkState): readonly Finding[] {
  const names = warnedTopics(warnings, 'source-written');
  return about(link, names, {
    code: 'MIRROR_SOURCE_WRITTEN',
    problem: `The source of link ${link.name} has records beyond the cutover of ${named('topic', names)}. This cluster does not have them.`,
    action:
      'Move the producers that still write to the source. `milena mirror describe LINK --partitions` shows the offsets from which to ' +
      'read those records there. `milena mirror delete LINK` ends this report, once all topics of the link are writable.',
  });
}

function recordsLost({ link, topics, lossesSinceMs }: LinkState): readonly Finding[] {
  const recent = ({ partitions }: Topic) =>
    partitions.filter(({ lastLossAtMs }) => lastLossAtMs > Math.max(0, lossesSinceMs));
  const lossOf = (countOf: (partition: MirrorPartition) => number) =>
    namesOf(topics.filter((topic) => sum(recent(topic).map(countOf)) > 0));
  const missed = lossOf(({ missedOffsetCount }) => missedOffsetCount);
  const truncated = lossOf(({ truncatedOffsetCount }) => truncatedOffsetCount);
  const expiry =
    '`milena mirror describe LINK --partitions` shows how many. This report ends after `admin.health.mirror.loss.ms`.';
  return [
    ...about(link, missed, {
      code: 'MIRROR_RECORDS_LOST',
      problem: `The source of link ${link.name} deleted records of ${named('topic', missed)} before they were mirrored.`,
      action: `Raise the retention at the source, or remove the cause of the lag. ${expiry}`,
    }),
    ...about(link, truncated, {
      code: 'MIRROR_RECORDS_LOST',
      problem: `Link ${link.name} deleted mirrored records of ${named('topic', truncated)}, because the source had lost them.`,
      action: `Check the consumers that may have read those records. ${expiry}`,
    }),
  ];
}

function lagging({ link, topics, status, errors, delayMs }: LinkState): readonly Finding[] {
  // The finding about the link explains the lag of all its topics.
  if (errors.some(({ step }) => step === 'source')) return [];
  const isBehind = ({ topicId, partitionCount }: Topic) =>
    Array.from({ length: partitionCount }, (_, index) => status.partition(topicId, index)?.lagMs ?? 0).some(
      (lagMs) => lagMs > delayMs,
    );
  const isFetching = ({ state, partitions }: Topic) =>
    (state === 'mirroring' || state === 'promoting') && partitions.every(({ stop }) => stop === undefined);
  const names = namesOf(topics.filter((topic) => isFetching(topic) && isBehind(topic)));
  return about(link, names, {
    code: 'MIRROR_LAGGING',
    problem: `Link ${link.name} is behind its source in ${named('topic', names)}, so a failover would lose records.`,
    action:
      '`milena mirror describe LINK` shows the lag and the errors. A lag that falls needs nothing. Otherwise fix the error, or raise the rate limit of the link.',
  });
}

function skipped({ link, warnings }: LinkState): readonly Finding[] {
  const names = [...warnedTopics(warnings, 'topic-conflict'), ...warnedTopics(warnings, 'topic-skipped')];
  return about(link, names, {
    code: 'MIRROR_TOPICS_SKIPPED',
    problem: `Link ${link.name} selects ${named('topic', names)}, but does not mirror ${agreeing(names.length, 'it', 'them')}.`,
    action:
      '`milena mirror describe LINK` shows why, for example that a topic of this cluster has the same name. Remove the cause, or exclude the topic with `milena mirror update LINK`.',
  });
}

function paused({ link, topics }: LinkState): readonly Finding[] {
  const names = namesOf(topics.filter(({ state }) => state === 'paused'));
  return about(link, names, {
    code: 'MIRROR_PAUSED',
    problem: `Link ${link.name} has paused ${named('topic', names)}.`,
    action:
      link.state === 'promoted'
        ? 'The promotion has left these mirrors out. Run `milena topic delete TOPIC`, or `milena mirror failover LINK --topic TOPIC`.'
        : 'Run `milena mirror resume LINK` before the retention of the source deletes records that are not mirrored.',
  });
}
