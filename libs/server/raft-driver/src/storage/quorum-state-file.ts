import { crc32c, MalformedInput } from '@milena/bytes';
import { replaceFile } from '@milena/log-store';
import { isUuid, NO_NODE, ZERO_UUID, type Uuid } from '@milena/model';
import type { Disk } from '@milena/platform';
import type { QuorumState } from '@milena/raft';
import { readBoundedFile } from './read-bounded-file';

/** Name of the quorum state file, next to the metadata log's segments. */
export const QUORUM_STATE_FILE = 'quorum-state';

const MAX_BYTES = 64 * 1024;
/** Name of the checksum field, which Kafka does not have. */
const CHECKSUM = 'crc32c';

/** Thrown when the quorum-state file is unusable. The node must not start: a forgotten vote could elect two leaders. */
export class UnusableQuorumState extends Error {
  override readonly name = 'UnusableQuorumState';
}

/**
 * The format of the quorum-state file. Version 0 (kraft.version 0, static voters) lists the voters and has no directory
 * ids.
 */
export type QuorumStateFormat =
  { readonly dataVersion: 0; readonly voterIds: readonly number[] } | { readonly dataVersion: 1 };

/**
 * Encodes the quorum state as Kafka's single line of JSON (FileBasedStateStore, schema QuorumStateData 0-1, fields in
 * Kafka's order). One extra last field holds a CRC-32C of the rest, because a vote with a corrupt digit is a forgotten
 * vote.
 */
export function encodeQuorumState(state: QuorumState, format: QuorumStateFormat): string {
  const fields = stateFields(state, format);
  return JSON.stringify({ ...fields, [CHECKSUM]: checksumOf(fields) });
}

function stateFields(state: QuorumState, format: QuorumStateFormat): Readonly<Record<string, unknown>> {
  const common = { leaderId: state.leaderId, leaderEpoch: state.leaderEpoch, votedId: state.votedId };
  if (format.dataVersion === 1) {
    return { ...common, votedDirectoryId: state.votedDirectoryId, data_version: 1 };
  }
  return {
    clusterId: '',
    ...common,
    appliedOffset: 0,
    currentVoters: format.voterIds.map((voterId) => ({ voterId })),
    data_version: 0,
  };
}

function checksumOf(fields: Readonly<Record<string, unknown>>): string {
  return crc32c(Buffer.from(JSON.stringify(fields), 'utf8'))
    .toString(16)
    .padStart(8, '0');
}

/**
 * Parses a quorum-state file, including Kafka's, which has no checksum. Throws UnusableQuorumState if it is corrupt or
 * has an unknown version (KAFKA-15412).
 */
export function decodeQuorumState(text: string): QuorumState {
  let parsed: unknown;
  try {
    parsed = JSON.parse(text);
  } catch (cause) {
    throw new UnusableQuorumState('quorum-state is not JSON', { cause });
  }
  if (typeof parsed !== 'object' || parsed === null) throw new UnusableQuorumState('quorum-state is not an object');
  const { [CHECKSUM]: checksum, ...fields } = parsed as Readonly<Record<string, unknown>>;
  if (checksum !== undefined && checksum !== checksumOf(fields)) {
    throw new UnusableQuorumState('quorum-state fails its checksum');
  }
  const version = fields['data_version'];
  if (version !== 0 && version !== 1) {
    throw new UnusableQuorumState(
      `quorum-state has data_version ${JSON.stringify(version)}, but only 0 and 1 are supported`,
    );
  }
  return {
    leaderId: integer(fields, 'leaderId', NO_NODE),
    leaderEpoch: integer(fields, 'leaderEpoch', 0),
    votedId: integer(fields, 'votedId', NO_NODE),
    votedDirectoryId: version === 1 ? uuid(fields, 'votedDirectoryId') : ZERO_UUID,
  };
}

function integer(fields: Readonly<Record<string, unknown>>, name: string, min: number): number {
  const value = fields[name];
  if (typeof value !== 'number' || !Number.isInteger(value) || value < min || value > 0x7fffffff) {
    throw new UnusableQuorumState(`quorum-state has no usable ${name}: ${JSON.stringify(value)}`);
  }
  return value;
}

function uuid(fields: Readonly<Record<string, unknown>>, name: string): Uuid {
  const value = fields[name];
  if (typeof value !== 'string' || !isUuid(value)) {
    throw new UnusableQuorumState(`quorum-state has no usable ${name}: ${JSON.stringify(value)}`);
  }
  return value;
}

/**
 * Reads quorum-state in the metadata log's directory; undefined if this node never took part in an election. Throws
 * UnusableQuorumState with the file's path.
 */
export function readQuorumState(disk: Disk, dir: string): QuorumState | undefined {
  const path = `${dir}/${QUORUM_STATE_FILE}`;
  try {
    const content = readBoundedFile(disk, path, MAX_BYTES);
    return content === undefined ? undefined : decodeQuorumState(content.toString('utf8'));
  } catch (cause) {
    if (!(cause instanceof UnusableQuorumState || cause instanceof MalformedInput)) throw cause;
    throw new UnusableQuorumState(`${path} cannot be used: ${cause.message}`, { cause });
  }
}

/** Replaces quorum-state; resolves when it is durable. */
export function writeQuorumState(
  disk: Disk,
  dir: string,
  state: QuorumState,
  format: QuorumStateFormat,
): Promise<void> {
  return replaceFile(disk, `${dir}/${QUORUM_STATE_FILE}`, encodeQuorumState(state, format));
}
