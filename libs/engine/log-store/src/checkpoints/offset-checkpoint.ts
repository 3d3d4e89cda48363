import { offset, topicPartitionName, type Offset, type TopicPartition } from '@milena/model';
import { MalformedInput } from '@milena/bytes';
import { formatCheckpoint, parseCheckpoint, parseCheckpointNumber } from './checkpoint-text';

/** One entry of an offset checkpoint file, such as recovery-point-offset-checkpoint. */
export interface CheckpointedOffset {
  readonly topicPartition: TopicPartition;
  readonly offset: Offset;
}

/** Formats an offset checkpoint file: one `topic partition offset` line per entry. */
export function formatOffsetCheckpoint(entries: readonly CheckpointedOffset[]): string {
  return formatCheckpoint(
    entries.map(({ topicPartition, offset: at }) => `${topicPartition.topic} ${topicPartition.partition} ${at}`),
  );
}

/** Parses an offset checkpoint file into offsets by `topic-partition`. Throws MalformedInput if it is corrupt. */
export function parseOffsetCheckpoint(text: string): ReadonlyMap<string, Offset> {
  const offsets = new Map<string, Offset>();
  for (const line of parseCheckpoint(text)) {
    const [topic, partition, at, ...rest] = line.split(' ');
    if (topic === undefined || topic === '' || rest.length > 0)
      throw new MalformedInput(`malformed checkpoint line: ${line}`);
    const name = topicPartitionName({ topic, partition: parseCheckpointNumber(partition) });
    offsets.set(name, offset(parseCheckpointNumber(at)));
  }
  return offsets;
}
