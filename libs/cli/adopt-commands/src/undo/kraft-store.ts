import { randomBytes } from 'node:crypto';
import { CommandFailure } from '@milena/cli-runtime';
import { appendKafkaMetadata, readKafkaMetadata } from '@milena/kafka-metadata-log';
import { METADATA_VERSION_FEATURE } from '@milena/metadata';
import { randomUuid } from '@milena/model';
import type { Disk } from '@milena/platform';
import { copyLog } from './copy-log';
import { imageOf, type KafkaStore } from './kafka-store';
import { keptKafkaLog } from './node-logs';
import { updatedKafkaLog } from './undo-directory';

/**
 * Opens Kafka's metadata logs. `controllers` maps the id of every controller to its metadata directory or a copy of that.
 * A write goes to copies in the plan directory, from which each machine later updates its own controllers.
 */
export function kraftStore(disk: Disk, planDir: string, controllers: ReadonlyMap<number, string>): KafkaStore {
  const read = readKafkaMetadata(disk, [...controllers.values()].map(keptKafkaLog));
  if (!read.ok) throw new CommandFailure(1, read.error.message);
  return {
    image: imageOf(read.value.records),
    level: read.value.features.get(METADATA_VERSION_FEATURE) ?? 0,
    async write(records) {
      for (const [id, directory] of controllers) {
        await copyLog(disk, { from: keptKafkaLog(directory), to: updatedKafkaLog(planDir, id) });
      }
      const copies = [...controllers.keys()].map((id) => updatedKafkaLog(planDir, id));
      const appended = await appendKafkaMetadata(disk, copies, {
        records,
        nowMs: Date.now(),
        newId: () => randomUuid(randomBytes),
      });
      if (!appended.ok) throw new CommandFailure(1, appended.error.message);
    },
  };
}
