// Planted bugs in mirror topics. README.md describes the format.
import type { PatchedBug } from '../apply-patches.ts';

const mirror: (bug: string, ...patches: PatchedBug['patches']) => PatchedBug = (bug, ...patches) => ({
  bug: `mirror: ${bug}`,
  profile: 'mirror',
  patches,
});

export const MIRROR_BUGS = [
  mirror('a fetch has no last fetched epoch', {
    file: 'mirrored-partition.ts',
    after: 'epoch:',
    find: 'this.leader.lastEpoch',
    replace: '-1',
  }),
  mirror('missed offsets are not reported', {
    file: 'look-up-offsets.ts',
    find: 'logEndOffset === 0',
    replace: 'true',
  }),
  mirror('a truncation is followed without permission', {
    file: 'report-mirror-partitions.ts',
    find: 'image.mirrorLink(topic.linkId)?.settings.followsTruncation',
    replace: 'true',
  }),
  mirror('a read-only mirror applies its own retention', {
    file: 'topic-settings.ts',
    find: '!isMirror',
    replace: 'true',
  }),
  mirror("the source's default retention is not mirrored", {
    file: 'plan-configs.ts',
    find: 'return { changes, skipped }',
    insert:
      "if (source.some(({ name, configSource }) => name === 'retention.ms' && configSource !== CONFIG_SOURCES.topic)) local.has('retention.ms') ? changes.set('retention.ms', undefined) : changes.delete('retention.ms');",
  }),
  mirror('a mirrored batch leaves producer state', {
    file: 'producer-state.ts',
    after: 'const isMirrored =',
    find: 'this.#isMirrored(header)',
    replace: 'header.isTransactional && this.#isMirrored(header)',
  }),
  mirror('a failover leaves transactions open', {
    file: 'partition-leader.ts',
    find: 'open.length === 0',
    replace: 'true',
  }),
  mirror(
    'a read-only mirror accepts writes',
    { file: 'pending-append.ts', find: 'lookup.partition.settings.isReadOnlyMirror', replace: 'false' },
    { file: 'partition-leader.ts', after: 'if (', find: 'replica.settings.isReadOnlyMirror', replace: 'false' },
  ),
  mirror('group offsets are not clamped', {
    file: 'offset-to-commit.ts',
    find: '{ logStartOffset: 0, highWatermark }',
    replace: '{ logStartOffset: 0, highWatermark: Infinity }',
  }),
  mirror(
    'a promotion does not wait for an idle source',
    { file: 'promotion-obstacle.ts', find: 'busy.length > 0', replace: 'false' },
    { file: 'promotion-obstacle.ts', find: 'mirror.confirmedAtMs < source.unchangedSinceMs', replace: 'false' },
  ),
  mirror('a promotion does not sync the last group offsets', {
    file: 'promotion/promotion.ts',
    find: 'offsets.sync(step, source.value, topics, true)',
    replace: 'offsets.sync(step, source.value, [], true)',
  }),
  mirror('a promotion does not wait for the mirror', {
    file: 'promotion-obstacle.ts',
    find: 'partitions.map(copyProblem)',
    replace: 'partitions.map(copyProblem).slice(0, 0)',
  }),
  mirror('a promotion does not wait for transactions', {
    file: 'promotion-obstacle.ts',
    find: 'source.lastStableOffset !== source.endOffset',
    replace: 'false',
  }),
];
