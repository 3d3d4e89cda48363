import { replaceFile } from '@milena/log-store';
import type { Disk } from '@milena/platform';

/** The subdirectory of a plan directory that passes the result of an undo to the other machines. */
const undoDirectory = (planDir: string): string => `${planDir}/undo`;
const completionMarker = (planDir: string): string => `${undoDirectory(planDir)}/metadata-returned`;

/** Path of the copy of a Kafka controller's metadata log that has the records of the undo. */
export function updatedKafkaLog(planDir: string, nodeId: number): string {
  return `${undoDirectory(planDir)}/kafka-${nodeId}`;
}

/** Path of the copy of Milena's metadata log from which Kafka's metadata was updated. */
export function savedMilenaLog(planDir: string): string {
  return `${undoDirectory(planDir)}/__cluster_metadata-0`;
}

/** Whether Kafka's metadata has been updated. Kafka may have run since, so it must not be written again. */
export function isMetadataReturned(disk: Disk, planDir: string): boolean {
  return disk.exists(completionMarker(planDir));
}

/** Discards the copies that an interrupted undo has made. */
export function resetUndoDirectory(disk: Disk, planDir: string): void {
  disk.removeDirectory(undoDirectory(planDir));
  disk.makeDirectory(undoDirectory(planDir));
}

/** Records durably that Kafka's metadata has been updated. */
export async function markMetadataReturned(disk: Disk, planDir: string): Promise<void> {
  await disk.fsyncDirectory(undoDirectory(planDir));
  await replaceFile(disk, completionMarker(planDir), '');
  await disk.fsyncDirectory(planDir);
}
