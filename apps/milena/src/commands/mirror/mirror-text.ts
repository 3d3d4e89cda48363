// How the commands of `milena mirror` show links, topics and partitions.
import { durationMs, type Duration } from '@bufbuild/protobuf/wkt';
import { idIn, printable, printRows, type Column, type OutputFormat } from '@milena/cli-runtime';
import { messageJson } from '@milena/cli-runtime/gateway';
import { sizeText } from '@milena/model';
import {
  MirrorLink_State,
  MirrorTopic_State,
  MirrorTopicSchema,
  type MirrorLink,
  type MirrorPartition,
  type MirrorSettings,
  type MirrorTopic,
  type NameSelector,
} from '@milena/proto/admin/mirror';
import { timeCell } from '../time-cell';

/** Formats a count with its noun, such as `1 topic` or `2 topics`. */
export const counted = (count: number | bigint, noun: string): string =>
  `${count} ${noun}${Number(count) === 1 ? '' : 's'}`;

/** Joins lines that may contain text from the source cluster, which must not control the terminal. */
export const linesText = (lines: readonly string[]): string => lines.map((line) => `${printable(line)}\n`).join('');

export const isWritable = ({ state }: MirrorTopic): boolean =>
  state === MirrorTopic_State.PROMOTED || state === MirrorTopic_State.FAILED_OVER;

const stateText = (name: string | undefined): string => (name ?? 'unknown').toLowerCase().replace('_', '-');
const lagText = (lag: bigint | undefined): string => lag?.toString() ?? 'unknown';
const secondsText = (lag: Duration | undefined) => lag && (durationMs(lag) / 1000).toFixed(1);
const unlessZero = (count: number | bigint) => (Number(count) === 0 ? undefined : count.toString());

export const LINK_COLUMNS: readonly Column<MirrorLink>[] = [
  { heading: 'LINK', cell: ({ name }) => idIn('mirrorLinks', name) },
  { heading: 'STATE', cell: ({ state }) => stateText(MirrorLink_State[state]) },
  { heading: 'SOURCE', cell: ({ settings }) => settings?.connection?.bootstrapServers.join() },
  { heading: 'TOPICS', cell: ({ topicCount }) => topicCount },
  { heading: 'READ-ONLY', cell: ({ readOnlyTopicCount }) => readOnlyTopicCount },
  { heading: 'FAILING', cell: ({ failingTopicCount }) => failingTopicCount },
  { heading: 'LAG', cell: ({ lag }) => lagText(lag) },
  { heading: 'LAG SECONDS', cell: ({ lagDuration }) => secondsText(lagDuration) },
  { heading: 'ERROR', cell: ({ errorMessage }) => errorMessage || undefined },
];

const TOPIC_AND_STATE: readonly Column<MirrorTopic>[] = [
  { heading: 'TOPIC', cell: ({ name }) => idIn('topics', name) },
  { heading: 'STATE', cell: ({ state }) => stateText(MirrorTopic_State[state]) },
];

export const TOPIC_COLUMNS: readonly Column<MirrorTopic>[] = [
  ...TOPIC_AND_STATE,
  { heading: 'PARTITIONS', cell: ({ partitionCount }) => partitionCount },
  { heading: 'LAG', cell: ({ lag }) => lagText(lag) },
  { heading: 'LAG SECONDS', cell: ({ lagDuration }) => secondsText(lagDuration) },
  { heading: 'STOPPED', cell: ({ stoppedPartitionCount }) => unlessZero(stoppedPartitionCount) },
  { heading: 'MISSED', cell: ({ missedOffsetCount }) => unlessZero(missedOffsetCount) },
  { heading: 'TRUNCATED', cell: ({ truncatedOffsetCount }) => unlessZero(truncatedOffsetCount) },
];

export const FAILOVER_COLUMNS: readonly Column<MirrorTopic>[] = [
  ...TOPIC_AND_STATE,
  { heading: 'LAST KNOWN LAG', cell: ({ lag }) => lagText(lag) },
];

export const PARTITION_COLUMNS: readonly Column<MirrorPartition>[] = [
  { heading: 'TOPIC', cell: ({ topic }) => idIn('topics', topic) },
  { heading: 'PARTITION', cell: ({ partitionIndex }) => partitionIndex },
  { heading: 'LEADER', cell: ({ leaderId }) => leaderId ?? 'none' },
  { heading: 'START', cell: ({ startOffset }) => startOffset?.toString() },
  { heading: 'STABLE', cell: ({ lastStableOffset }) => lastStableOffset?.toString() },
  { heading: 'END', cell: ({ endOffset }) => endOffset?.toString() },
  { heading: 'SOURCE END', cell: ({ sourceEndOffset }) => sourceEndOffset?.toString() },
  { heading: 'LAG', cell: ({ lag }) => lagText(lag) },
  { heading: 'LAG SECONDS', cell: ({ lagDuration }) => secondsText(lagDuration) },
  { heading: 'MISSED', cell: ({ missedOffsetCount }) => unlessZero(missedOffsetCount) },
  { heading: 'TRUNCATED', cell: ({ truncatedOffsetCount }) => unlessZero(truncatedOffsetCount) },
  { heading: 'ERROR', cell: ({ errorMessage }) => errorMessage || undefined },
];

/** Names the records of the source that topics lack when they become writable, other than those of their lag. */
export function cutoverWarnings(
  topics: readonly MirrorTopic[],
  partitions: readonly MirrorPartition[],
): readonly string[] {
  const missed = topics
    .filter(({ missedOffsetCount }) => missedOffsetCount > 0n)
    .map(
      ({ name, missedOffsetCount }) =>
        `topic ${idIn('topics', name)} has missed ${counted(missedOffsetCount, 'offset')}, which the source deleted before they were mirrored`,
    );
  const open = partitions.filter(({ lastStableOffset, endOffset = 0n }) => (lastStableOffset ?? endOffset) < endOffset);
  const [first] = open;
  if (first === undefined) return missed;
  const example = `${idIn('topics', first.topic)}-${first.partitionIndex} from offset ${first.lastStableOffset} on`;
  const aborted = `the cutover aborts the open transactions of ${counted(open.length, 'partition')}, such as ${example}`;
  return [
    ...missed,
    `${aborted}. The source may have committed them; describe --partitions shows these offsets as STABLE`,
  ];
}

/** Prints the topics after a promotion or a failover. */
export function printTopics(
  format: OutputFormat,
  topics: readonly MirrorTopic[],
  columns = TOPIC_COLUMNS,
): Promise<void> {
  const mirrorTopics = format === 'table' ? [] : topics.map((each) => messageJson(MirrorTopicSchema, each));
  return printRows(format, topics, columns, { mirrorTopics });
}

/** The state and the settings of a link, one per line. */
export function linkText(link: MirrorLink): string {
  const settings: Partial<MirrorSettings> = link.settings ?? {};
  const { connection, topics, groups, rateLimitBytesPerSecond: rate, startTime } = settings;
  const { tls, sasl } = connection ?? {};
  const security = [
    tls === undefined ? 'no TLS' : tls.certificatePem === '' ? 'TLS' : 'mutual TLS',
    tls?.skipHostnameVerification === true && 'host names are not verified',
    sasl !== undefined && `${sasl.mechanism} as ${sasl.username}`,
  ];
  const options = [
    settings.mirrorAcls === true && '--acls',
    settings.mirrorQuotas === true && '--quotas',
    settings.mirrorSchemas === true && '--schemas',
    settings.followTruncation === true && '--follow-truncation',
    settings.compactMirrors === true && '--compact',
    (settings.replicationFactor ?? 0) > 0 && `--replication-factor ${settings.replicationFactor}`,
  ];
  const rows: readonly (readonly [string, string | undefined])[] = [
    ['link', idIn('mirrorLinks', link.name)],
    ['state', stateText(MirrorLink_State[link.state])],
    ['source', `${connection?.bootstrapServers.join()} (cluster id ${link.sourceClusterId})`],
    ['security', security.filter(Boolean).join(', ')],
    ['topics', selectorText(topics)],
    ['groups', selectorText(groups)],
    ['since', startTime && timeCell(startTime)],
    ['rate limit', rate ? `${sizeText(rate)}/s per broker` : undefined],
    ['options', options.filter(Boolean).join(' ')],
    ['coordinator', link.coordinatorId === undefined ? undefined : `broker ${link.coordinatorId}`],
    ['last sync', link.lastSyncTime && timeCell(link.lastSyncTime)],
    ['error', link.errorMessage],
    ...link.problems.map((problem) => ['problem', problem] as const),
  ];
  return linesText(rows.flatMap(([name, value]) => (value ? [`${name.padEnd(13)}${value}`] : [])));
}

function selectorText({ include = [], exclude = [] }: Partial<NameSelector> = {}): string {
  return `${include.join(', ') || 'none'}${exclude.length > 0 ? ` except ${exclude.join(', ')}` : ''}`;
}
