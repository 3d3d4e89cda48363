import { replaceFile } from '@milena/log-store';
import type { Disk, Platform } from '@milena/platform';
import type { VoterEntry } from '@milena/record-batch';
import { writeLogId } from '../log/log-id';
import { RESERVE_FILE } from '../storage/disk-reserve';
import { metadataDir } from '../storage/format-storage';
import { writeMetaProperties, type MetaProperties } from '../storage/meta-properties';
import { writeInitialSnapshot } from '../storage/write-initial-snapshot';
import type { RecoveryPlan } from './plan-recovery';

/** Prefix of the directory that a recovery creates in the log directory. No partition directory has such a name. */
const RECOVERY_DIR = 'quorum-recovery.';

export interface RecoverQuorumOptions {
  /** The metadata log directory of the controller that becomes the only voter. The caller must have locked it. */
  readonly logDir: string;
  readonly identity: MetaProperties;
  readonly endpoint: VoterEntry['endpoints'][number];
  readonly plan: RecoveryPlan;
  /** Values of the metadata records with which the quorum starts. */
  readonly records: Iterable<Uint8Array>;
}

/**
 * Replaces a controller's metadata log by a snapshot whose only voter is that controller (decision 24). Resolves to the
 * directory with the previous log and the audit record. The previous log is never modified, so the recovery can be run
 * again after a crash. Rejects with DiskError.
 */
export async function recoverQuorum(
  platform: Pick<Platform, 'disk' | 'clock'>,
  { logDir, identity, endpoint, plan, records }: RecoverQuorumOptions,
): Promise<string> {
  const { disk, clock } = platform;
  const { source, start } = plan;
  const dir = metadataDir(logDir);
  const recoveryDir = `${logDir}/${RECOVERY_DIR}${start.epoch}`;
  const newDir = `${recoveryDir}/new`;
  const { nodeId: voterId, directoryId } = identity;
  const voter = { voterId, directoryId, endpoints: [endpoint], kraftVersionMin: 0, kraftVersionMax: 1 };
  const recoveries = [...source.recoveries, { epoch: start.epoch, sourceEnd: source.end }];
  // The ballast exists to make space for the metadata log. The controller creates it again.
  if (disk.exists(`${dir}/${RESERVE_FILE}`)) disk.removeFile(`${dir}/${RESERVE_FILE}`);
  disk.removeDirectory(newDir);
  disk.makeDirectory(newDir);
  await writeInitialSnapshot(platform, newDir, { id: start, voters: [voter], recoveries, records });
  if (source.logId !== undefined) await writeLogId(disk, newDir, source.logId);
  await writeMetaProperties(disk, recoveryDir, identity);
  const audit = JSON.stringify({ recoveredAtMs: clock.wallMs(), voter, ...plan }, undefined, 2);
  await replaceFile(disk, `${recoveryDir}/audit.json`, `${audit}\n`);
  await disk.fsyncDirectory(logDir);
  if (disk.exists(dir)) await move(disk, dir, metadataDir(recoveryDir), [recoveryDir, logDir]);
  await move(disk, newDir, dir, [logDir, recoveryDir]);
  return recoveryDir;
}

/**
 * The directories with a controller's own metadata logs: its log directory, and those in which a recovery was
 * interrupted after it had moved the log there.
 */
export function ownLogDirs(disk: Disk, logDir: string): readonly string[] {
  const recoveryDirs = disk
    .list(logDir)
    .flatMap((name) => (name.startsWith(RECOVERY_DIR) ? [`${logDir}/${name}`] : []));
  const interrupted = recoveryDirs.filter((each) => disk.exists(`${each}/new`) && disk.exists(metadataDir(each)));
  return [logDir, ...interrupted];
}

async function move(disk: Disk, from: string, to: string, parents: readonly string[]): Promise<void> {
  disk.rename(from, to);
  for (const parent of parents) await disk.fsyncDirectory(parent);
}
