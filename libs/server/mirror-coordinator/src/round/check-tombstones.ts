import { listItems } from '@milena/config-schema';
import { isReadOnlyMirror } from '@milena/metadata';
import type { LinkTopic } from '@milena/mirror';
import { shellWord, success, type Result } from '@milena/model';
import { readMirrorStatuses } from '../read-mirror-statuses';
import type { LocalRound } from './round';

/** Reports the compacted topics that may soon miss tombstones, or have stopped for that reason. It needs no source. */
export async function checkTombstones(round: LocalRound, topics: readonly LinkTopic[]): Promise<Result<void>> {
  const configOf = ({ name }: LinkTopic, key: string) => round.image().configValue({ type: 'TOPIC', name }, key) ?? '';
  const compacted = topics.filter(
    (topic) => isReadOnlyMirror(topic.mirror) && listItems(configOf(topic, 'cleanup.policy')).includes('compact'),
  );
  const statusOf = await readMirrorStatuses(round, compacted);
  for (const topic of compacted) {
    const { id, name, partitionCount } = topic;
    const partitions = [...round.image().mirrorPartitions(id)];
    if (topic.mirror.state !== 'failed' && partitions.some(([, { stop }]) => stop?.reason === 'tombstones-expired')) {
      const message = `Topic '${name}' has stopped partitions, which may have missed tombstones. If the source still works, run \`milena topic delete ${shellWord(name)}\`; the link then copies the topic again. To accept deleted keys and aborted records instead, run \`milena mirror resume ${shellWord(round.link.name)} --topic ${shellWord(name)} --accept-missed-tombstones\`.`;
      round.warn({ kind: 'tombstones-at-risk', topic: name, message });
      continue;
    }
    const retentionMs = Number(configOf(topic, 'delete.retention.ms'));
    let lagMs = 0;
    for (let index = 0; index < partitionCount; index++) {
      const status = statusOf(id, index);
      // A mirror without records has none that a missed tombstone would have deleted.
      if (status !== undefined && status.logEndOffset > status.logStartOffset) lagMs = Math.max(lagMs, status.lagMs);
    }
    if (lagMs <= retentionMs / 2) continue;
    const message = `Topic '${name}' is ${lagMs} ms behind, and its delete.retention.ms is ${retentionMs}. Near that lag, a partition stops, because the source may remove tombstones before they are mirrored. Resume the topic, or remove the cause of the lag.`;
    round.warn({ kind: 'tombstones-at-risk', topic: name, message });
  }
  return success(undefined);
}
