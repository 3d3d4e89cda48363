import { CLEAN_SHUTDOWN_FILE, readTextFile, replaceFile } from '@milena/log-store';
import type { Disk } from '@milena/platform';
import { metadataDir } from '@milena/raft-driver';
import { KEPT_DIRECTORY, META_PROPERTIES, nodeDirectories, UNDO_IN_PROGRESS } from '../node/kept-files';
import type { PlannedNode } from '../plan/adoption-plan';
import { copyLog } from './copy-log';
import { keptKafkaLog, milenaLog } from './node-logs';
import { updatedKafkaLog } from './undo-directory';

/** The coordinators' state stores, which are derived from the internal topics. Kafka does not start beside them. */
const STATE_STORES = ['.coordinator-state', '.transaction-state', '.share-state'];
const MILENA_FILES = ['forgotten-folders'];

/** Prevents both Kafka and Milena from starting on a node until `returnNode` has completed. */
export function guardNode(disk: Disk, node: PlannedNode): Promise<void> {
  return replaceFile(disk, `${node.metadataDir}/${META_PROPERTIES}`, UNDO_IN_PROGRESS);
}

/** Gives the directories of a guarded node back to Kafka. After an interruption, the same call completes the work. */
export async function returnNode(disk: Disk, planDir: string, node: PlannedNode): Promise<void> {
  const updated = updatedKafkaLog(planDir, node.nodeId);
  const kept = keptKafkaLog(node.metadataDir);
  if (disk.exists(updated) && disk.exists(kept)) await copyLog(disk, { from: updated, to: kept });
  // The metadata directory comes last, because its meta.properties is the guard.
  for (const directory of nodeDirectories(node).toReversed()) await returnDirectory(disk, directory);
  await removeKeptFiles(disk, node);
}

/** Removes the copies that the adoption made, from a node that is Kafka's. */
export async function removeKeptFiles(disk: Disk, node: PlannedNode): Promise<void> {
  for (const directory of nodeDirectories(node)) {
    if (!disk.exists(directory) || disk.exists(keptKafkaLog(directory))) continue;
    disk.removeDirectory(`${directory}/${KEPT_DIRECTORY}`);
    await disk.fsyncDirectory(directory);
  }
}

async function returnDirectory(disk: Disk, directory: string): Promise<void> {
  for (const name of STATE_STORES) disk.removeDirectory(`${directory}/${name}`);
  for (const name of MILENA_FILES) disk.removeFile(`${directory}/${name}`);
  const log = milenaLog(disk, directory);
  if (log !== undefined) disk.removeDirectory(log);
  if (disk.exists(keptKafkaLog(directory))) disk.rename(keptKafkaLog(directory), metadataDir(directory));
  await disk.fsyncDirectory(directory);
  await disk.fsyncDirectory(`${directory}/${KEPT_DIRECTORY}`);
  // Kafka's marker has the broker epoch that Kafka's controller expects after a clean shutdown (KIP-966).
  for (const name of [CLEAN_SHUTDOWN_FILE, META_PROPERTIES]) {
    const text = readTextFile(disk, `${directory}/${KEPT_DIRECTORY}/${name}`);
    if (text !== undefined) await replaceFile(disk, `${directory}/${name}`, text);
  }
}
