import { MalformedInput } from '@milena/bytes';
import type { Disk } from '@milena/platform';
import { readBootstrapCheckpoint } from '@milena/raft-driver';
import { batchesOf, decodeControlRecord, decodeRecords, type VoterEntry } from '@milena/record-batch';
import { readSnapshot, snapshotNamed } from './read-snapshot';

/** A voter set found in a metadata log. */
export interface LoggedVoters {
  /** Offset of the set's record. For an inherited set, the last offset of its snapshot, or -1 for checkpoint 0-0. */
  readonly offset: number;
  /** Whether the set predates the log start: it comes from a snapshot or from the static configuration. */
  readonly isInherited: boolean;
  readonly voters: readonly VoterEntry[];
}

/** A node's metadata log, and the static voters that apply until the log has a voter set. */
export interface VotingLog {
  /** Returns the disk that has the log with its queued changes. */
  files(): Disk;
  readonly dir: string;
  readonly staticVoters?: (() => readonly VoterEntry[]) | undefined;
}

/** Returns the identity of a voter: node id and directory id. A node with a new disk is a different voter. */
export function voterName({ voterId, directoryId }: Pick<VoterEntry, 'voterId' | 'directoryId'>): string {
  return `${voterId} ${directoryId}`;
}

/** Returns the voters that are in exactly one of the two sets. */
export function changedVoters(left: readonly VoterEntry[], right: readonly VoterEntry[]): readonly VoterEntry[] {
  const [leftNames, rightNames] = [left, right].map((voters) => new Set(voters.map(voterName)));
  return [
    ...right.filter((voter) => leftNames?.has(voterName(voter)) === false),
    ...left.filter((voter) => rightNames?.has(voterName(voter)) === false),
  ];
}

/**
 * Reads the voter sets from a node's log files incrementally, independently of the node's own state. The last set is
 * the one in effect (KIP-853).
 */
export class VotersInLog {
  #sets: readonly LoggedVoters[] = [];
  #logEnd = -1;
  #file = '';
  #position = 0;
  /** End offset (exclusive) of the last batch that was read. */
  #readEnd = 0;

  constructor(private readonly log: VotingLog) {}

  /**
   * Returns the sets of the log that now ends at `logEnd`, oldest first. Returns the same array until the sets change.
   */
  upTo(logEnd: number): readonly LoggedVoters[] {
    if (logEnd < this.#logEnd || this.#logEnd < 0 || !this.#isFileThere()) return this.#readAgain(logEnd);
    if (logEnd === this.#logEnd) return this.#sets;
    this.#logEnd = logEnd;
    const found: LoggedVoters[] = [];
    this.#readFile(this.#file, found);
    // List the directory only when the log continues in another segment.
    if (this.#readEnd < logEnd) this.#readOn(this.#listFiles(), found);
    if (found.length > 0) this.#sets = [...this.#sets, ...found];
    return this.#sets;
  }

  /** Discards the read position, so that the next call reads the log from its start. */
  forget(): void {
    this.#logEnd = -1;
  }

  #readAgain(logEnd: number): readonly LoggedVoters[] {
    const files = this.#listFiles();
    this.#logEnd = logEnd;
    this.#file = files[0] ?? '';
    this.#position = 0;
    this.#readEnd = 0;
    const sets = [...inherited(this.log, files)];
    this.#readOn(files, sets);
    if (!isSameSets(sets, this.#sets)) this.#sets = sets;
    return this.#sets;
  }

  #isFileThere(): boolean {
    return this.#file !== '' && this.log.files().exists(`${this.log.dir}/${this.#file}`);
  }

  #listFiles(): readonly string[] {
    return this.log
      .files()
      .list(this.log.dir)
      .filter((name) => name.endsWith('.log'));
  }

  #readOn(files: readonly string[], found: LoggedVoters[]): void {
    for (const name of files.slice(Math.max(0, files.indexOf(this.#file)))) this.#readFile(name, found);
  }

  #readFile(name: string, found: LoggedVoters[]): void {
    if (name !== this.#file) [this.#file, this.#position] = [name, 0];
    const read = readVoters(contentFrom(this.log.files(), `${this.log.dir}/${name}`, this.#position), found);
    this.#position += read.bytes;
    this.#readEnd = read.end ?? this.#readEnd;
  }
}

/** The voter sets that are in the files of a log right now, oldest first. */
export function votersOnDisk(log: VotingLog): readonly LoggedVoters[] {
  return new VotersInLog(log).upTo(0);
}

function inherited(log: VotingLog, files: readonly string[]): readonly LoggedVoters[] {
  const { dir, staticVoters } = log;
  const disk = log.files();
  const [offset, found] =
    Number.parseInt(files[0] ?? '0', 10) === 0
      ? [-1, readBootstrapCheckpoint(disk, dir)?.voters]
      : votersOfSnapshot(disk, dir);
  const voters = found ?? staticVoters?.();
  return voters === undefined ? [] : [{ offset, voters, isInherited: true }];
}

/**
 * Returns the voters of the latest readable snapshot. A snapshot torn by a power loss is left to R8 and the servers.
 */
function votersOfSnapshot(disk: Disk, dir: string): [offset: number, voters: readonly VoterEntry[] | undefined] {
  for (const name of disk.list(dir).toReversed()) {
    const named = snapshotNamed(name);
    if (named?.isComplete !== true) continue;
    try {
      return [named.endOffset - 1, readSnapshot(contentFrom(disk, `${dir}/${name}`, 0)).voters];
    } catch (error) {
      if (!(error instanceof MalformedInput)) throw error;
    }
  }
  return [-1, undefined];
}

/** Collects the voter sets of complete batches, ignoring a torn tail. Returns the bytes read and their end offset. */
function readVoters(content: Buffer, found: LoggedVoters[]): { readonly bytes: number; readonly end?: number } {
  let read: { readonly bytes: number; readonly end?: number } = { bytes: 0 };
  try {
    for (const { header, bytes } of batchesOf(content)) {
      if (header.isControl) {
        for (const record of decodeRecords(bytes)) {
          const control = decodeControlRecord(record);
          if (control.type === 'voters') found.push({ ...control, offset: record.offset, isInherited: false });
        }
      }
      read = { bytes: read.bytes + header.sizeInBytes, end: header.nextOffset };
    }
  } catch (error) {
    if (!(error instanceof MalformedInput)) throw error;
  }
  return read;
}

function contentFrom(disk: Disk, path: string, position: number): Buffer {
  const file = disk.open(path, { readOnly: true });
  const bytes = Buffer.allocUnsafe(Math.max(0, file.size() - position));
  file.pread(bytes, position);
  file.close();
  return bytes;
}

function isSameSets(left: readonly LoggedVoters[], right: readonly LoggedVoters[]): boolean {
  const isSame = ({ offset, voters }: LoggedVoters, other: LoggedVoters | undefined): boolean =>
    offset === other?.offset && changedVoters(voters, other.voters).length === 0;
  return left.length === right.length && left.every((set, index) => isSame(set, right[index]));
}
