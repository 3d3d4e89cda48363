import { replaceFile, type PartitionLog } from '@milena/log-store';
import { NO_NODE, type TimestampMs, ZERO_UUID } from '@milena/model';
import type { DiskLock, Platform } from '@milena/platform';
import { encodeControlBatch, type ControlRecord, type VoterEntry } from '@milena/record-batch';
import { CommittedMark } from '../log/committed-mark';
import { UnusableLogDirectory } from './meta-properties';
import { openMetadataLog } from '../log/open-metadata-log';
import { planRecovery, type RecoveryPlan, type RecoverySubject } from './plan-recovery';
import { QUORUM_STATE_FILE, writeQuorumState } from './quorum-state-file';
import { readBoundedFile } from './read-bounded-file';
import { traceHeader } from '../log/trace-header';

const STATE_BYTES_MAX = 64 * 1024;

/** The result of a quorum recovery. */
export interface RecoveredQuorum {
  readonly plan: RecoveryPlan;
  /** The directory with the audit record and a copy of the previous quorum-state. */
  readonly auditFolder: string;
  /** Offset of the batch with the new voter set. The recovery added everything from this offset on. */
  readonly recoveryOffset: number;
  /** The trace id in that batch's header, which links it to the audit record. */
  readonly traceId: string;
}

/**
 * Recovers from the loss of a majority by making this node the only voter, with its current log. Records that only the
 * lost voters had are lost. The steps, in order:
 * 1. Open and validate the log.
 * 2. Save a copy of quorum-state and the audit record.
 * 3. Write the new epoch to quorum-state, so that no vote can be granted in an older epoch.
 * 4. Append one control batch in the new epoch, with the leader change, kraft.version and voters.
 * After a crash between steps, the recovery can be run again. Throws the errors of `planRecovery`, UnusableLogDirectory if
 * a process uses the directory, UnusableMetadataLog or UnusableSnapshot if committed records are missing, or DiskError.
 */
export async function recoverQuorum(platform: Platform, subject: RecoverySubject): Promise<RecoveredQuorum> {
  const lock = lockLogDir(platform, subject.logDir);
  try {
    const plan = planRecovery(platform.disk, subject);
    const traceId = randomTraceId(platform);
    return await onLog(platform, plan.dir, async (log) => {
      const auditDir = await writeAudit(platform, plan, traceId);
      const state = { leaderId: NO_NODE, leaderEpoch: plan.newEpoch, votedId: NO_NODE, votedDirectoryId: ZERO_UUID };
      await writeQuorumState(platform.disk, plan.dir, state, { dataVersion: 1 });
      const recoveryOffset = await appendTruth(log, plan, { traceId, timestamp: platform.clock.wallMs() });
      return { plan, auditFolder: auditDir, recoveryOffset, traceId };
    });
  } finally {
    lock.release();
  }
}

function lockLogDir({ disk }: Platform, logDir: string): DiskLock {
  const lock = disk.lock(`${logDir}/.lock`);
  if (lock !== undefined) return lock;
  const holder = disk.lockHolder(`${logDir}/.lock`) ?? 'another process';
  throw new UnusableLogDirectory(`log directory ${logDir} is in use by ${holder}: stop the controller first`);
}

async function writeAudit({ disk, clock }: Platform, { dir, ...plan }: RecoveryPlan, traceId: string): Promise<string> {
  const auditDir = `${dir}/recovery-${plan.newEpoch}`;
  disk.makeDirectory(auditDir);
  const before = readBoundedFile(disk, `${dir}/${QUORUM_STATE_FILE}`, STATE_BYTES_MAX);
  if (before !== undefined) await replaceFile(disk, `${auditDir}/${QUORUM_STATE_FILE}`, before);
  const audit = { recoveredAtMs: clock.wallMs(), traceId, folder: dir, ...plan };
  await replaceFile(disk, `${auditDir}/audit.json`, Buffer.from(`${JSON.stringify(audit, undefined, 2)}\n`));
  await disk.fsyncDirectory(dir);
  return auditDir;
}

/** Opens the log as at startup and calls `run`. An unrecoverable log is rejected before anything is written. */
async function onLog<T>(platform: Platform, dir: string, run: (log: PartitionLog) => Promise<T>): Promise<T> {
  const { disk, timers } = platform;
  const mark = await CommittedMark.open({ disk, timers, dir, onFatal: () => undefined, syncLog: undefined });
  try {
    const { log } = await openMetadataLog({ platform, dir, logConfig: {}, mark, mayFetchAgain: false, onFailed() {} });
    try {
      return await run(log);
    } finally {
      await log.close();
    }
  } finally {
    await mark.close();
  }
}

async function appendTruth(
  log: PartitionLog,
  { newEpoch, voter }: RecoveryPlan,
  { traceId, timestamp }: { readonly traceId: string; readonly timestamp: TimestampMs },
): Promise<number> {
  const baseOffset = log.logEndOffset;
  // The trace id on the LeaderChange record links it to the audit record.
  const headers = [traceHeader(`00-${traceId}-${traceId.slice(16)}-01`)];
  const batch = encodeControlBatch(
    { baseOffset, partitionLeaderEpoch: newEpoch, timestamp, records: truth(voter) },
    headers,
  );
  const appended = log.appendAsFollower(batch);
  if (!appended.ok) throw new Error(`failed to append to the metadata log: ${appended.error.message}`);
  await log.flush();
  return baseOffset;
}

function truth(voter: VoterEntry): readonly ControlRecord[] {
  const { voterId } = voter;
  return [
    { type: 'leader-change', leaderId: voterId, voterIds: [voterId], grantingVoterIds: [voterId] },
    { type: 'kraft-version', kraftVersion: 1 },
    { type: 'voters', voters: [voter] },
  ];
}

/** Generates a trace id of 32 hexadecimal digits. */
function randomTraceId({ random }: Platform): string {
  return Buffer.from(random.bytes(16)).toString('hex');
}
