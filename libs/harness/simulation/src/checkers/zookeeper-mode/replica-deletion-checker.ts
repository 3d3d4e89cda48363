import type { MemoryDisk } from '@milena/platform/testing';
import type { World } from '../../world';
import type { WrittenPartitions } from './written-partitions';

const PARTITION_DIRECTORY = /\/([^/]+)-(\d+)$/;
const TOPIC_ID = /^topic_id: (\S+)$/m;

/** Checks K4: no broker deletes a replica of a live topic, even if an earlier topic of the same name was deleted. */
export class ReplicaDeletionChecker {
  constructor(
    private readonly world: World,
    private readonly written: WrittenPartitions,
  ) {}

  /** Checks a rename of the file or directory `path`, before the broker performs it. */
  renames(broker: number, disk: MemoryDisk, path: string): void {
    const [, topic, partition] = PARTITION_DIRECTORY.exec(path) ?? [];
    const topicId = topic === undefined ? undefined : TOPIC_ID.exec(textOf(disk, `${path}/partition.metadata`))?.[1];
    if (topic === undefined || topicId === undefined) return;
    if (!this.written.isStillAssigned(broker, topic, topicId, Number(partition))) return;
    this.world.report('K4 replicas of live topics', `broker ${broker} deletes ${topic}-${partition} (id ${topicId})`);
  }
}

function textOf(disk: MemoryDisk, path: string): string {
  if (!disk.exists(path)) return '';
  const file = disk.open(path, { readOnly: true });
  const bytes = Buffer.alloc(file.size());
  file.pread(bytes, 0);
  file.close();
  return bytes.toString();
}
