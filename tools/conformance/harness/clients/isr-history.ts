// Every ISR that a partition has ever had, from the metadata log. Unlike polling, the log misses no short dip.
import { runMilena } from '../cluster.ts';
import { expect } from '../process.ts';
import type { MetadataRecordLine } from './cli-outputs.ts';

/**
 * Reads the metadata log in `logDirectory`, which must still begin at the creation of the cluster.
 * @returns In log order; `partition` is `TOPIC-INDEX`.
 */
export async function isrHistory(
  logDirectory: string,
): Promise<{ offset: number; partition: string; isr: number[] }[]> {
  const { stdout } = await runMilena(['metadata', 'dump', logDirectory, '-o', 'ndjson']);
  const records = stdout
    .trim()
    .split('\n')
    .map((line): MetadataRecordLine => JSON.parse(line));
  const topics = new Map(
    records.filter(({ type }) => type === 'TopicRecord').map(({ topicId, name }) => [topicId, name]),
  );
  const changes = records.filter(({ type, isr }) => type.startsWith('Partition') && isr !== undefined);
  expect(
    changes.every(({ snapshot }) => snapshot === undefined),
    `a snapshot has replaced a part of the history in ${logDirectory}`,
  );
  return changes.map(({ offset, topicId, partitionId, isr }) => ({
    offset,
    partition: `${topics.get(topicId)}-${partitionId}`,
    isr: isr!,
  }));
}
