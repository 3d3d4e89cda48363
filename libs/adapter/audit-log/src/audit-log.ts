import { createHash } from 'node:crypto';
import { appendFileSync, existsSync, readFileSync, realpathSync, renameSync, statSync, truncateSync } from 'node:fs';
import { RateLimitedWarning, type DiskLock, type Logger } from '@milena/platform';
import { nodeDisk } from '@milena/platform-node';
import { AUDITED_CHARACTERS_MAX, type AdmitChange, type Audit, type AuditEvent } from '@milena/security';
import { ByteBudgets } from './byte-budgets';

/** Size above which the audit log is rotated: it is renamed to `<file>.1`, replacing the previous one. */
const FILE_BYTES_MAX = 64 * 2 ** 20;
/** Maximum number of denials and failed authentications written to the process log per second. */
const WARNINGS_PER_SECOND_MAX = 5;
/** Budgets for denials and for failed authentications, as fractions of a principal's budget for changes. */
const REJECTION_SHARE = { perSource: 1 / 16, total: 1 / 4 } as const;
const FIELD_CHARACTERS_MAX = { change: AUDITED_CHARACTERS_MAX, other: 512 } as const;
const SOURCE_CHARACTERS_MAX = 256;
/** A `suppressed` record follows this long after the first event that it counts, and names at most this many sources. */
const SUMMARY = { delayMs: 60_000, sourcesMax: 16 } as const;
/** Approximate size of what a line contains besides its event: the timestamp and the hash. */
const FRAME_BYTES = 140;
/** Bytes read from the end of the file to find the last complete line. More than two lines of maximum size. */
const TAIL_BYTES = 256 * 1024;
const NO_LINE = '0'.repeat(64);

const hashOf = (line: string): string => createHash('sha256').update(line).digest('hex');
const linesOf = (text: string): readonly string[] => text.split('\n').slice(0, -1);
const bytesOf = (record: object): number => Buffer.byteLength(JSON.stringify(record)) + FRAME_BYTES;

function bounded(event: AuditEvent): AuditEvent {
  const most = FIELD_CHARACTERS_MAX[event.event === 'change' ? 'change' : 'other'];
  const cut = (value: unknown, text = JSON.stringify(value) ?? ''): unknown =>
    text.length > most ? `${text.slice(0, most)}...` : value;
  return Object.fromEntries(Object.entries(event).map(([name, value]) => [name, cut(value)])) as AuditEvent;
}

/**
 * The budget key of an event: its principal, or its host if the client is not authenticated. Never a user name that the
 * client only claims.
 */
function sourceOf({ principal, remoteAddress }: AuditEvent): string {
  if (typeof principal === 'string') return principal.slice(0, SOURCE_CHARACTERS_MAX);
  return typeof remoteAddress === 'string' ? remoteAddress.replace(/:\d+$/, '') : 'unknown';
}

export interface AuditLogOptions {
  /** `audit.log.file`. Without a file there are no budgets, and denials and failed authentications go only to `logger`. */
  readonly file: string | undefined;
  /** `audit.log.principal.bytes.per.hour`: how many bytes of change records each principal may cause per hour. */
  readonly principalBytesPerHour: number;
  readonly logger: Logger;
  /** A monotonic clock. */
  readonly nowMs: () => number;
}

/**
 * The audit log file: one line of JSON per event, containing the SHA-256 of the previous line. Lines are written
 * immediately, without fsync. Budgets limit how fast a client can cause rotation: a change over its budget is rejected,
 * and other events over theirs are only counted.
 */
export class AuditLog {
  readonly #logger: Logger;
  readonly #rejectionWarning: RateLimitedWarning;
  readonly #budgets: Readonly<Record<'changes' | 'rejectionsBySource' | 'rejectionsByEvent', ByteBudgets>>;
  readonly #lock: DiskLock | undefined;
  #file: string | undefined;
  #previous = NO_LINE;
  #dropped = 0;
  #overBudgetCount = 0;
  #suppressed: { count: number; readonly sources: Map<string, number>; readonly timer: NodeJS.Timeout } | undefined;
  #needsRecovery = true;

  /** Throws when the file cannot be written, or when another node uses it. */
  constructor({ file, principalBytesPerHour, logger, nowMs }: AuditLogOptions) {
    this.#file = file;
    this.#logger = logger;
    this.#rejectionWarning = new RateLimitedWarning({
      logger,
      monotonicMs: nowMs,
      message: 'request denied or authentication failed',
      linesMax: WARNINGS_PER_SECOND_MAX,
      intervalMs: 1_000,
    });
    this.#budgets = {
      changes: new ByteBudgets(principalBytesPerHour, nowMs),
      rejectionsBySource: new ByteBudgets(principalBytesPerHour * REJECTION_SHARE.perSource, nowMs),
      rejectionsByEvent: new ByteBudgets(principalBytesPerHour * REJECTION_SHARE.total, nowMs),
    };
    this.#lock = file === undefined ? undefined : createAndLock(file);
  }

  /** Number of events suppressed and changes rejected because a budget was exhausted. */
  get overBudgetCount(): number {
    return this.#overBudgetCount;
  }

  /**
   * Charges a change to its principal's budget; returns false if the budget is exhausted. Called before the change is
   * applied, so that concurrent requests cannot overdraw the budget together.
   */
  readonly admitChange: AdmitChange = (change) => {
    if (this.#file === undefined) return true;
    const source = sourceOf(change);
    if (this.#budgets.changes.hasBalance(source)) {
      this.#budgets.changes.charge(source, bytesOf(bounded(change)));
      return true;
    }
    const { principal, remoteAddress, api } = change;
    const by = 'audit.log.principal.bytes.per.hour';
    if (this.#recordRejection({ event: 'denied', principal, remoteAddress, api, by })) this.#overBudgetCount += 1;
    return false;
  };

  /** Records an event. A change is always written, because `admitChange` has already charged it. */
  readonly note: Audit = (event) => {
    if (event.event === 'change') this.#write(bounded(event));
    else this.#recordRejection(event);
  };

  /** Writes the pending count of suppressed events and unlocks the file. Later events are not written. */
  close(): void {
    this.#writeSummary();
    this.#file = undefined;
    this.#lock?.release();
  }

  /** Records a denial or a failed authentication. Returns whether the event was within its budgets. */
  #recordRejection(event: AuditEvent): boolean {
    this.#rejectionWarning.log(() => bounded(event));
    if (this.#file === undefined) return true;
    const { rejectionsBySource, rejectionsByEvent } = this.#budgets;
    const source = sourceOf(event);
    if (!rejectionsBySource.hasBalance(source) || !rejectionsByEvent.hasBalance(event.event)) {
      this.#suppress(source);
      return false;
    }
    const record = bounded(event);
    const bytes = bytesOf(record);
    rejectionsBySource.charge(source, bytes);
    rejectionsByEvent.charge(event.event, bytes);
    this.#write(record);
    return true;
  }

  #suppress(source: string): void {
    this.#overBudgetCount += 1;
    this.#suppressed ??= {
      count: 0,
      sources: new Map(),
      timer: setTimeout(() => this.#writeSummary(), SUMMARY.delayMs).unref(),
    };
    this.#suppressed.count += 1;
    const { sources } = this.#suppressed;
    if (sources.has(source) || sources.size < SUMMARY.sourcesMax) sources.set(source, (sources.get(source) ?? 0) + 1);
  }

  #writeSummary(): void {
    if (this.#suppressed === undefined) return;
    const { count, sources, timer } = this.#suppressed;
    clearTimeout(timer);
    this.#suppressed = undefined;
    this.#write({ event: 'suppressed', count, sources: Object.fromEntries(sources) });
  }

  #write(record: object): void {
    try {
      if (this.#file !== undefined) this.#append(this.#file, record);
    } catch (error) {
      if (this.#dropped === 0)
        this.#logger.error('failed to write the audit log; dropping audit events until a write succeeds', {
          file: this.#file,
          error,
        });
      this.#needsRecovery = true;
      this.#dropped += 1;
    }
  }

  #append(file: string, record: object): void {
    if (this.#needsRecovery) this.#recoverTail(file);
    if ((statSync(file, { throwIfNoEntry: false })?.size ?? 0) > FILE_BYTES_MAX) {
      renameSync(file, `${file}.1`);
      this.#logger.info('rotated the audit log', { file, lastHash: this.#previous });
    }
    const dropped = this.#dropped > 0 && { droppedBefore: this.#dropped };
    const line = JSON.stringify({ time: new Date(), ...record, ...dropped, previous: this.#previous });
    appendFileSync(file, `${line}\n`, { mode: 0o600 });
    this.#previous = hashOf(line);
    this.#dropped = 0;
  }

  /** Restores the hash of the last line from the file, and truncates a partial line left by a crash or a full disk. */
  #recoverTail(file: string): void {
    for (const path of [file, `${file}.1`].filter(existsSync)) {
      const tail = readTail(path);
      const unfinished = tail.length - tail.lastIndexOf('\n') - 1;
      if (unfinished > 0) truncateSync(path, statSync(path).size - unfinished);
      const last = linesOf(tail.toString()).at(-1);
      if (last === undefined) continue;
      this.#previous = hashOf(last);
      break;
    }
    this.#needsRecovery = false;
  }
}

/**
 * Creates and locks the audit log, because two writers would break each other's hash chain. The lock is on a separate
 * file, because rotation renames the log.
 */
function createAndLock(file: string): DiskLock | undefined {
  let path: string;
  try {
    appendFileSync(file, '', { mode: 0o600 });
    // A pipe or a device, such as /dev/stdout, has no directory for a lock file.
    if (!statSync(file).isFile()) return undefined;
    path = `${realpathSync(file)}.lock`;
    const lock = nodeDisk.lock(path);
    if (lock !== undefined) return lock;
  } catch (cause) {
    const reason = (cause as Error).message;
    throw new Error(`audit.log.file: ${reason}; name a file in an existing, writable directory`, { cause });
  }
  const holder = nodeDisk.lockHolder(path) ?? 'another process';
  throw new Error(`audit.log.file: ${file} is in use by ${holder}; give each node its own file`);
}

function readTail(path: string): Buffer {
  const file = nodeDisk.open(path, { readOnly: true });
  try {
    const tail = Buffer.alloc(Math.min(file.size(), TAIL_BYTES));
    file.pread(tail, file.size() - tail.length);
    return tail;
  } finally {
    file.close();
  }
}

/** An intact hash chain. */
export interface AuditChain {
  readonly lines: number;
  /** SHA-256 of the last line of the chain. */
  readonly head: string;
  /** Hash of the line before the first one; undefined if the chain begins with the first record ever written. */
  readonly missingUpTo: string | undefined;
  /** Whether the chain contains the line with the hash `since`, or begins right after it. */
  readonly continuesSince: boolean;
  /** Events that were counted instead of recorded, because a budget was used up or a write failed. */
  readonly unrecorded: number;
}

/** Follows the hash chain through files, oldest first. Returns the chain, or the file and line at which it is broken. */
export function verifyAuditLog(files: readonly string[], since?: string): AuditChain | { brokenAt: string } {
  const found = { lines: 0, head: NO_LINE, continuesSince: false, unrecorded: 0 };
  let first = NO_LINE;
  for (const file of files) {
    for (const [index, line] of linesOf(readFileSync(file, 'utf8')).entries()) {
      const [, dropped = 0, previous] = /(?:"droppedBefore":(\d+),)?"previous":"(\w{64})"}$/.exec(line) ?? [];
      if (previous === undefined || (found.lines > 0 && previous !== found.head))
        return { brokenAt: `${file}:${index + 1}` };
      const [, suppressed = 0] = /^{"time":"[^"]*","event":"suppressed","count":(\d+)/.exec(line) ?? [];
      if (found.lines === 0) first = previous;
      found.unrecorded += Number(dropped) + Number(suppressed);
      found.continuesSince ||= previous === since;
      found.head = hashOf(line);
      found.lines += 1;
    }
  }
  const missingUpTo = first === NO_LINE ? undefined : first;
  return { ...found, missingUpTo, continuesSince: found.continuesSince || found.head === since };
}
