import type { Plain } from '@milena/cluster-protocol';
import { isReadOnlyMirror } from '@milena/metadata';
import { compileSelector, followsSource, linkTopics, type LinkTopic } from '@milena/mirror';
import { errorInfo, failure, success, type Result } from '@milena/model';
import type * as Rpc from '@milena/proto/broker/broker_mirror_coordinator';
import type { Round } from '../round/round';
import { describeSource, sourceTopicOf } from '../source/describe-source';
import type { SourceOffset } from '../source/source-groups';
import { rejection, type OffsetSync } from './offset-sync';
import { readGroupOffsets } from './read-group-offsets';
import { sendOffsets } from './send-offsets';

const GROUPS_PER_PAGE = 1_000;
const DIFFERENCES_MAX = 1_000;

type Comparison = Omit<Plain<Rpc.CompareMirrorOffsetsResponse>, 'skippedGroups'>;

/** Compares the offsets of the next groups with the source's. It reports a warning for each group that it skips. */
export async function compareOffsets(
  round: Round,
  sync: OffsetSync,
  { topicIds, afterGroupId }: Plain<Rpc.CompareMirrorOffsetsRequest>,
): Promise<Result<Comparison>> {
  const header = { ...sync.beginRead(round), endsReadAtMs: 0, validateOnly: true };
  const named = new Set(topicIds);
  const compared = linkTopics(round.image(), round.link.id).filter(
    ({ id, mirror }) => isReadOnlyMirror(mirror) && (named.size === 0 || named.has(id)),
  );
  const source = await describeSource(round.client);
  if (!source.ok) return source;
  // The comparison of the records reports a topic that the source no longer has.
  const topics = new Map(
    compared.filter((each) => sourceTopicOf(source.value, each).ok).map((each) => [each.name, each]),
  );
  const isInLink = compileSelector(round.link.settings.groups);
  let nextAfter = '';
  const read = await readGroupOffsets(round, {
    source: source.value,
    topics,
    isSelected: (groupId) => (afterGroupId === '' || groupId > afterGroupId) && isInLink(groupId),
    knownGroupIds: new Set(),
    pick: (groupIds) => {
      const page = [...groupIds].sort().slice(0, GROUPS_PER_PAGE);
      if (page.length < groupIds.length) nextAfter = page.at(-1) ?? '';
      return page;
    },
    requireStable: false,
  });
  if (read.error !== undefined) return { ok: false, error: read.error };
  const groups = [...read.groups].map(([groupId, { offsets }]) => ({
    groupId,
    offsets: offsets.flatMap((offset) => toCompare(offset, topics.get(offset.topic))),
  }));
  const sent = await sendOffsets(
    round,
    header,
    groups.filter(({ offsets }) => offsets.length > 0),
  );
  if (sent.error !== undefined) return { ok: false, error: sent.error };

  const groupIds = new Set<string>();
  const differences: Plain<Rpc.MirrorOffsetDifference>[] = [];
  const counts = { offsetCount: 0, pendingCount: 0, differenceCount: 0 };
  for (const { groupId, offsets, error, differences: unequal } of sent.outcomes) {
    if (error !== 'NONE') {
      if (errorInfo(error).retriable)
        return failure(error, `Cannot read the offsets of group '${groupId}'. ${errorInfo(error).text}`);
      round.warn(rejection(groupId, error));
      continue;
    }
    groupIds.add(groupId);
    counts.offsetCount += offsets.length;
    for (const { index, mirrorOffset } of unequal) {
      const offset = offsets[index];
      if (offset === undefined) continue;
      const { topic, partition, sourceOffset } = offset;
      if (isPending(round, sync, groupId, offset)) counts.pendingCount += 1;
      else if (counts.differenceCount++ < DIFFERENCES_MAX)
        differences.push({ groupId, topic: topic.name, partition, sourceOffset, mirrorOffset });
    }
  }
  return success({ ...counts, groupCount: groupIds.size, differences, nextAfter });
}

function toCompare({ partition, offset: sourceOffset, metadata }: SourceOffset, topic: LinkTopic | undefined) {
  if (topic === undefined || partition < 0) return [];
  const place = { topic, topicId: topic.id, topicVersion: topic.mirror.version, partition };
  const unused = { hasChanged: false, isFirstSync: false, leaderEpoch: 0, highWatermark: 0, logEndOffset: 0 };
  return [{ ...place, sourceOffset, metadata, ...unused }];
}

/** Whether an offset differs only because the next rounds have not run yet. */
function isPending(
  round: Round,
  sync: OffsetSync,
  groupId: string,
  offset: ReturnType<typeof toCompare>[number],
): boolean {
  const { topic, partition, sourceOffset, metadata } = offset;
  const isStopped = round.image().mirrorPartition(topic.id, partition)?.stop !== undefined;
  if (!sync.isHealthy || !followsSource(topic) || isStopped) return false;
  const synced = sync.synced(groupId, offset);
  return synced?.sourceOffset !== sourceOffset || synced.metadata !== metadata || synced.highWatermark < sourceOffset;
}
