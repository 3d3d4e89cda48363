import { createHash } from 'node:crypto';
import { appendFileSync, existsSync, readFileSync, renameSync, statSync, truncateSync } from 'node:fs';
import type { Logger } from '@milena/platform';
import { nodeDisk } from '@milena/platform-node';
import type { AuditEvent } from '@milena/security';

/** The file then takes the place of the one before it, `<file>.1`. */
const FILE_BYTES_MAX = 64 * 2 ** 20;
/** Of what anybody can cause, so many a second go to the file and to the log; the rest is counted. */
const REFUSALS_MAX = { file: 100, log: 5 } as const;
/** And so many bytes of it an hour: strangers need days to push a change out of the files. */
const REFUSAL_BYTES = { most: 2 ** 20, perMs: 2 ** 20 / 3_600_000 } as const;
const FACT_CHARACTERS_MAX = { change: 8_192, other: 512 } as const;
/** About what a line has besides its event. */
const FRAME_BYTES = 140;
/** More than two lines. */
const TAIL_BYTES = 256 * 1024;
const NO_LINE = '0'.repeat(64);

const hashOf = (line: string): string => createHash('sha256').update(line).digest('hex');
const linesOf = (text: string): readonly string[] => text.split('\n').slice(0, -1);

function bounded(event: AuditEvent): AuditEvent {
  const most = FACT_CHARACTERS_MAX[event.event === 'change' ? 'change' : 'other'];
  const cut = (value: unknown, text = JSON.stringify(value) ?? ''): unknown =>
    text.length > most ? `${text.slice(0, most)}...` : value;
  return Object.fromEntries(Object.entries(event).map(([name, value]) => [name, cut(value)])) as AuditEvent;
}

/** A line of JSON for each event, with the SHA-256 of the line before it. It is written at once and not synced. */
export class AuditLog {
  #previous = NO_LINE;
  #dropped = 0;
  #second = { at: 0, refusals: 0 };
  #refusalBytes = { left: REFUSAL_BYTES.most, atMs: 0 };
  #isInDoubt = true;

  /** Without a file, refusals still go to the log. Throws when the file cannot be written. */
  constructor(
    private readonly file: string | undefined,
    private readonly logger: Logger,
    private readonly nowMs = (): number => performance.now(),
  ) {
    if (file !== undefined) appendFileSync(file, '', { mode: 0o600 });
  }

  readonly note = (event: AuditEvent): void => {
    const count = event.event === 'change' ? 0 : this.#countRefusal();
    if (count > REFUSALS_MAX.file) return void (this.#dropped += 1);
    if (count > 0 && count <= REFUSALS_MAX.log) this.logger.warn('a caller was refused', bounded(event));
    if (count > 0 && !this.#hasBytesFor(bounded(event))) return void (this.#dropped += 1);
    try {
      if (this.file !== undefined) this.#append(this.file, bounded(event));
    } catch (error) {
      if (this.#dropped === 0) this.logger.error('the audit log cannot be written', { file: this.file, error });
      this.#isInDoubt = true;
      this.#dropped += 1;
    }
  };

  #countRefusal(): number {
    const at = Math.floor(this.nowMs() / 1_000);
    if (at !== this.#second.at) this.#second = { at, refusals: 0 };
    return (this.#second.refusals += 1);
  }

  #hasBytesFor(refusal: AuditEvent): boolean {
    const atMs = this.nowMs();
    const earned = (atMs - this.#refusalBytes.atMs) * REFUSAL_BYTES.perMs;
    const left =
      Math.min(REFUSAL_BYTES.most, this.#refusalBytes.left + earned) -
      Buffer.byteLength(JSON.stringify(refusal)) -
      FRAME_BYTES;
    if (left >= 0) this.#refusalBytes = { left, atMs };
    return left >= 0;
  }

  #append(file: string, event: AuditEvent): void {
    if (this.#isInDoubt) this.#findEnd(file);
    if ((statSync(file, { throwIfNoEntry: false })?.size ?? 0) > FILE_BYTES_MAX) renameSync(file, `${file}.1`);
    const dropped = this.#dropped > 0 && { droppedBefore: this.#dropped };
    const line = JSON.stringify({ time: new Date(), ...event, ...dropped, previous: this.#previous });
    appendFileSync(file, `${line}\n`, { mode: 0o600 });
    this.#previous = hashOf(line);
    this.#dropped = 0;
  }

  /** A line that a kill or a full disk has left unfinished goes. */
  #findEnd(file: string): void {
    for (const path of [file, `${file}.1`].filter(existsSync)) {
      const tail = readTail(path);
      const unfinished = tail.length - tail.lastIndexOf('\n') - 1;
      if (unfinished > 0) truncateSync(path, statSync(path).size - unfinished);
      const last = linesOf(tail.toString()).at(-1);
      if (last === undefined) continue;
      this.#previous = hashOf(last);
      break;
    }
    this.#isInDoubt = false;
  }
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

/** Follows the chain through files, oldest first: how many lines there are and the hash of the last, or where it is broken. */
export function verifyAuditLog(
  files: readonly string[],
): { lines: number; head: string; isFromStart: boolean } | { brokenAt: string } {
  const found = { lines: 0, head: NO_LINE, isFromStart: true };
  for (const file of files) {
    for (const [index, line] of linesOf(readFileSync(file, 'utf8')).entries()) {
      const previous = /"previous":"(\w{64})"}$/.exec(line)?.[1];
      if (previous === undefined || (found.lines > 0 && previous !== found.head))
        return { brokenAt: `${file}:${index + 1}` };
      found.isFromStart &&= previous === found.head;
      found.head = hashOf(line);
      found.lines += 1;
    }
  }
  return found;
}
