import { CLEAN_SHUTDOWN_FILE, replaceFile, writeCleanShutdown } from '@milena/log-store';
import { isUuid, randomUuid } from '@milena/model';
import type { Disk, Platform } from '@milena/platform';
import { metadataDir, writeInitialSnapshot, writeLogId, writeMetaProperties } from '@milena/raft-driver';
import {
  ADOPTED_BROKER_EPOCH,
  ADOPTED_LOG_ID,
  ADOPTED_SNAPSHOT_ID,
  type AdoptionPlan,
  type PlannedNode,
} from '../plan/adoption-plan';
import {
  ADOPTION_FILE,
  IN_PROGRESS,
  KEPT_DIRECTORY,
  META_PROPERTIES,
  nodeDirectories,
  nodeState,
  readAdoption,
  readIdentity,
  type DirectoryAdoption,
} from './kept-files';

type Storage = Pick<Platform, 'disk' | 'clock' | 'random'>;

/**
 * Adopts the directories of a node that has passed `checkNode` and is locked. After a crash at any point it can be called
 * again. Each step is durable before the next begins:
 * 1. Copy the files that will be replaced.
 * 2. Replace the node's meta.properties with one that neither Kafka nor Milena accepts.
 * 3. Move Kafka's metadata log aside, and write the first snapshot and the clean shutdown markers.
 * 4. Write Milena's meta.properties, that of step 2 last.
 */
export async function adoptNode(platform: Storage, plan: AdoptionPlan, node: PlannedNode): Promise<void> {
  const { disk } = platform;
  const state = nodeState(disk, node);
  // The previous run may have been killed before its last sync.
  if (state === 'adopted') return disk.fsyncDirectory(node.metadataDir);
  const dirs = nodeDirectories(node);
  if (state === 'kafka') for (const dir of dirs) await keepFiles(platform, plan, dir);
  await replaceFile(disk, `${node.metadataDir}/${META_PROPERTIES}`, IN_PROGRESS);
  for (const dir of dirs) await moveMetadataLogAside(disk, dir);
  if (node.isController) {
    const dir = metadataDir(node.metadataDir);
    disk.makeDirectory(dir);
    const records = plan.records.map((text) => Buffer.from(text, 'base64'));
    await writeInitialSnapshot(platform, dir, { id: ADOPTED_SNAPSHOT_ID, voters: plan.voters, records });
    await writeLogId(disk, dir, ADOPTED_LOG_ID);
    await disk.fsyncDirectory(node.metadataDir);
  }
  for (const dir of node.dataDirs)
    await writeCleanShutdown(disk, `${dir}/${CLEAN_SHUTDOWN_FILE}`, ADOPTED_BROKER_EPOCH);
  for (const dir of dirs.toReversed()) {
    const { directoryId } = readAdoption(disk, dir);
    await writeMetaProperties(disk, dir, { clusterId: plan.clusterId, nodeId: node.nodeId, directoryId });
  }
}

async function keepFiles({ disk, random }: Storage, plan: AdoptionPlan, dir: string): Promise<void> {
  const kept = `${dir}/${KEPT_DIRECTORY}`;
  disk.makeDirectory(kept);
  for (const name of [META_PROPERTIES, CLEAN_SHUTDOWN_FILE]) {
    if (disk.exists(`${dir}/${name}`)) await replaceFile(disk, `${kept}/${name}`, readBytes(disk, `${dir}/${name}`));
  }
  const known = readIdentity(disk, dir)?.directoryId ?? '';
  const adoption: DirectoryAdoption = {
    planId: plan.id,
    directoryId: isUuid(known) ? known : randomUuid((count) => random.bytes(count)),
    hadMetadataLog: disk.exists(metadataDir(dir)),
  };
  await replaceFile(disk, `${kept}/${ADOPTION_FILE}`, JSON.stringify(adoption));
  await disk.fsyncDirectory(dir);
}

async function moveMetadataLogAside(disk: Disk, dir: string): Promise<void> {
  const kept = `${dir}/${KEPT_DIRECTORY}`;
  if (readAdoption(disk, dir).hadMetadataLog && !disk.exists(metadataDir(kept)))
    disk.rename(metadataDir(dir), metadataDir(kept));
  await disk.fsyncDirectory(kept);
  // What is there now is the snapshot of an interrupted run. No node has started from it.
  disk.removeDirectory(metadataDir(dir));
  await disk.fsyncDirectory(dir);
}

function readBytes(disk: Disk, path: string): Buffer {
  const file = disk.open(path, { readOnly: true });
  try {
    const bytes = Buffer.alloc(file.size());
    return bytes.subarray(0, file.pread(bytes, 0));
  } finally {
    file.close();
  }
}
