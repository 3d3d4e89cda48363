import { OFFSETS_TOPIC } from '@milena/metadata';
import type { LinkTopic } from '@milena/mirror';
import { errorInfo, type Endpoint, type Failure } from '@milena/model';
import type { Round } from '../round/round';
import { describeSource, sourceTopicOf, type SourceCluster } from '../source/describe-source';
import { readSourceEnds } from '../source/read-source-ends';
import { fetchSourceOffsets, listSourceGroups, type SourceOffset } from '../source/source-groups';

/** Above this many groups times partitions, a read of stable offsets tries not to name them all. */
const LARGE_PAIR_COUNT = 250_000;

/** Which offsets to read. */
interface GroupQuery {
  readonly source: SourceCluster;
  /** The mirror topics, by name. */
  readonly topics: ReadonlyMap<string, LinkTopic>;
  readonly isSelected: (groupId: string) => boolean;
  /** Groups that had offsets before. They are read even if no broker lists them. */
  readonly knownGroupIds: ReadonlySet<string>;
  /** Picks the groups to read from the listed ones. */
  readonly pick: (groupIds: readonly string[]) => readonly string[];
  readonly requireStable: boolean;
}

/** The offsets of the groups of a source cluster. */
interface ReadOffsets {
  readonly groups: ReadonlyMap<string, { readonly hasMembers: boolean; readonly offsets: readonly SourceOffset[] }>;
  /** Set if groups may be missing for which no warning was reported. */
  readonly error: Failure | undefined;
}

/** Reads the offsets that the groups of the source have committed in the source topics of some mirror topics. */
export async function readGroupOffsets(round: Round, query: GroupQuery): Promise<ReadOffsets> {
  const { client } = round;
  const { source, topics, isSelected, requireStable } = query;
  const listed = await listSourceGroups(client, source, isSelected);
  const candidates: (readonly [string, Endpoint])[] = [];
  for (const groupId of query.pick([...listed.groups.keys()])) {
    const group = listed.groups.get(groupId);
    if (group?.isShareGroup === false) candidates.push([groupId, group.coordinator]);
    else
      round.warn({
        kind: 'group-skipped',
        groupId,
        message: `Group '${groupId}' is a share group, whose state is not mirrored.`,
      });
  }
  // No broker lists a group whose coordinator is offline or is moving. A deleted group's coordinator still responds.
  for (const groupId of listed.error === undefined ? query.knownGroupIds : [])
    if (isSelected(groupId) && !listed.groups.has(groupId))
      for (const broker of source.brokers.values()) candidates.push([groupId, broker]);
  const pairCount = candidates.length * [...topics.values()].reduce((sum, each) => sum + each.partitionCount, 0);
  const namesPartitions = requireStable && (pairCount <= LARGE_PAIR_COUNT || (await mayHaveOpenCommits(round, source)));
  const fetched = await fetchSourceOffsets(client, candidates, { topics, requireStable, namesPartitions });

  // Offsets name their topic, so they may be those of a topic that has been re-created since `source` was read.
  const after = await describeSource(client, [
    ...topics.keys(),
    ...(source.topics.has(OFFSETS_TOPIC) ? [OFFSETS_TOPIC] : []),
  ]);
  if (!after.ok) return { groups: new Map(), error: after.error };
  const confirmed = new Set(
    [...topics.values()].filter((each) => sourceTopicOf(after.value, each).ok).map(({ name }) => name),
  );
  let error = listed.error ?? fetched.error ?? coordinatorProblem(source, after.value);
  if (confirmed.size < topics.size)
    error ??= { code: 'UNKNOWN_TOPIC_ID', message: 'A source topic has disappeared while its offsets were read.' };
  const groups = new Map<string, { hasMembers: boolean; offsets: readonly SourceOffset[] }>();
  for (const [groupId, result] of fetched.groups) {
    if (result.ok) {
      const offsets = result.value.filter(({ topic }) => confirmed.has(topic));
      groups.set(groupId, { hasMembers: listed.groups.get(groupId)?.hasMembers === true, offsets });
      continue;
    }
    const { code } = result.error;
    const message = `Cannot read the offsets of group '${groupId}' of the source: ${result.error.message}`;
    if (errorInfo(code).retriable) error ??= { code, message };
    else round.warn({ kind: 'group-skipped', groupId, message: `${message} ${ADVICE}`, blocksPromotion: true });
  }
  return { groups, error };
}

/** False only if the source shows that its offsets topic has no open transaction, which needs DESCRIBE on that topic. */
async function mayHaveOpenCommits({ client }: Round, source: SourceCluster): Promise<boolean> {
  const topic = source.topics.get(OFFSETS_TOPIC);
  if (topic?.ok !== true) return true;
  const topics = new Map([[OFFSETS_TOPIC, topic.value]]);
  // The high watermarks come first, so that commits outside of transactions cannot look like an open one.
  const ends = await readSourceEnds({ client, source }, topics, 'high-watermark');
  const stable = await readSourceEnds({ client, source }, topics, 'last-stable-offset');
  if (ends.error !== undefined || stable.error !== undefined) return true;
  const stableOffsets = stable.offsets.get(OFFSETS_TOPIC) ?? [];
  return ends.offsets.get(OFFSETS_TOPIC)?.some((end, index) => (stableOffsets[index] ?? -1) < end) ?? true;
}

const ADVICE = "Grant the link's user DESCRIBE on the group, or exclude the group from the link.";

/** Detects that a coordinator was offline or has moved while the groups were listed, as far as the source shows that. */
function coordinatorProblem(before: SourceCluster, after: SourceCluster): Failure | undefined {
  const code = 'COORDINATOR_NOT_AVAILABLE';
  if ([...after.brokers.keys()].some((id) => !before.brokers.has(id)))
    return { code, message: 'A broker has joined the source while its groups were listed.' };
  const [earlier, later] = [before, after].map(({ topics }) => topics.get(OFFSETS_TOPIC));
  // The topic is visible only with DESCRIBE on it.
  if (earlier?.ok !== true || later?.ok !== true) return undefined;
  const index = later.value.partitions.findIndex(
    ({ leaderId, leaderEpoch }, each) =>
      !after.brokers.has(leaderId) || leaderEpoch !== earlier.value.partitions[each]?.leaderEpoch,
  );
  const message = `Partition ${OFFSETS_TOPIC}-${index} of the source has no stable leader, so its groups are unknown.`;
  return index < 0 ? undefined : { code, message };
}
