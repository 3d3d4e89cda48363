import { crc32c, MalformedInput } from '@milena/bytes';
import { replaceFile } from '@milena/log-store';
import { isUuid, METADATA_PARTITION, shellWord, topicPartitionName, type Uuid } from '@milena/model';
import type { Disk } from '@milena/platform';
import { readBoundedFile } from './read-bounded-file';

/** Name of the identity file in every log directory. */
const META_PROPERTIES_FILE = 'meta.properties';

const MAX_BYTES = 64 * 1024;
/** Prefix of the checksum comment on the first line. Kafka's files have no checksum. */
const CHECKSUM = '#crc32c=';
const CONTROLS: Readonly<Record<string, string>> = { t: '\t', n: '\n', r: '\r', f: '\f' };

/** The content of `meta.properties`: the identity of a log directory, written only when it is formatted. */
export interface MetaProperties {
  readonly clusterId: string;
  readonly nodeId: number;
  readonly directoryId: Uuid;
}

/** Thrown when a log directory is unusable: unformatted, corrupt, in use, or owned by another node. */
export class UnusableLogDirectory extends Error {
  override readonly name = 'UnusableLogDirectory';
}

/**
 * Encodes `meta.properties`: Java properties, version 1 (KIP-853 adds directory.id). The first line is a comment with a
 * CRC-32C of the rest, because one flipped bit in the directory id would turn this node into an unknown replica.
 */
export function encodeMetaProperties(properties: MetaProperties): string {
  const lines = [
    `cluster.id=${escaped(properties.clusterId)}`,
    `directory.id=${properties.directoryId}`,
    `node.id=${properties.nodeId}`,
    'version=1',
    '',
  ].join('\n');
  return `${CHECKSUM}${checksumOf(lines)}\n${lines}`;
}

/** Escapes a value for a Java properties file, as printable ASCII without spaces. */
function escaped(value: string): string {
  return value.replace(/[^!-~]|\\/g, (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`);
}

/** Unescapes a value of a Java properties file. */
function unescaped(text: string): string {
  return text.replace(/\\(u[\da-fA-F]{4}|.)/g, (_, escape: string) =>
    escape.length > 1 ? String.fromCharCode(Number.parseInt(escape.slice(1), 16)) : (CONTROLS[escape] ?? escape),
  );
}

function checksumOf(lines: string): string {
  return crc32c(Buffer.from(lines, 'utf8')).toString(16).padStart(8, '0');
}

/**
 * Parses `meta.properties`, skipping comments and unknown keys. Throws UnusableLogDirectory with `path` and the reason.
 */
export function decodeMetaProperties(text: string, path: string): MetaProperties {
  const [first = ''] = text.split('\n', 1);
  if (first.startsWith(CHECKSUM) && first.slice(CHECKSUM.length) !== checksumOf(text.slice(first.length + 1))) {
    throw new UnusableLogDirectory(`${path} fails its checksum`);
  }
  const values = new Map<string, string>();
  for (const line of text.split(/\r?\n/)) {
    const match = /^\s*([^#!\s=:][^\s=:]*)\s*[=:]\s*(.*)$/.exec(line);
    if (match?.[1] !== undefined) values.set(match[1], match[2] ?? '');
  }
  const value = (key: string, valid: RegExp): string => {
    const found = values.get(key)?.trimEnd();
    if (found === undefined) throw new UnusableLogDirectory(`${path} has no ${key}`);
    if (!valid.test(found)) throw new UnusableLogDirectory(`${path} has ${key}=${found}, which is not usable`);
    return found;
  };
  value('version', /^1$/);
  const directoryId = value('directory.id', /^\S+$/);
  if (!isUuid(directoryId))
    throw new UnusableLogDirectory(`${path} has directory.id=${directoryId}, which is not usable`);
  value('cluster.id', /./);
  // Java does not escape trailing spaces, and they are part of the id.
  const clusterId = unescaped(values.get('cluster.id') ?? '');
  return { clusterId, nodeId: Number(value('node.id', /^\d{1,9}$/)), directoryId };
}

/** Reads `meta.properties` of a log directory; undefined if the directory was never formatted. */
export function readMetaProperties(disk: Disk, logDir: string): MetaProperties | undefined {
  const path = `${logDir}/${META_PROPERTIES_FILE}`;
  try {
    const content = readBoundedFile(disk, path, MAX_BYTES);
    return content === undefined ? undefined : decodeMetaProperties(content.toString('utf8'), path);
  } catch (cause) {
    if (!(cause instanceof MalformedInput)) throw cause;
    throw new UnusableLogDirectory(`${path} cannot be used: ${cause.message}`, { cause });
  }
}

/** Replaces `meta.properties`; resolves when it is durable. */
export function writeMetaProperties(disk: Disk, logDir: string, properties: MetaProperties): Promise<void> {
  return replaceFile(disk, `${logDir}/${META_PROPERTIES_FILE}`, Buffer.from(encodeMetaProperties(properties)));
}

/**
 * Throws UnusableLogDirectory, with the found and the expected id, unless the log directory belongs to this node and
 * cluster.
 */
export function checkMetaProperties(
  logDir: string,
  found: MetaProperties,
  expected: { readonly clusterId?: string; readonly nodeId: number },
): void {
  if (found.nodeId !== expected.nodeId) {
    throw new UnusableLogDirectory(
      `log directory ${logDir} belongs to node.id ${found.nodeId}, but this node is configured as node.id ${expected.nodeId}`,
    );
  }
  if (expected.clusterId !== undefined && found.clusterId !== expected.clusterId) {
    throw new UnusableLogDirectory(
      `log directory ${logDir} belongs to cluster ${found.clusterId}, but this node is configured for cluster ${expected.clusterId}`,
    );
  }
}

/**
 * Throws UnusableLogDirectory if a log directory without meta.properties contains a used metadata log. The log's owner is
 * unknown, and formatting would give it a new identity.
 */
export function checkNoOrphanedLog(disk: Disk, logDir: string): void {
  const names = disk.list(`${logDir}/${topicPartitionName(METADATA_PARTITION)}`);
  if (!names.some((name) => name === 'quorum-state' || name.endsWith('.log'))) return;
  throw new UnusableLogDirectory(
    `${logDir}/${META_PROPERTIES_FILE} is missing, although the directory contains a metadata log; restore the file, or use an empty directory`,
  );
}

/**
 * Reads and validates `meta.properties` of this node's log directory. Throws UnusableLogDirectory, with the format command
 * if the directory is unformatted, or with both node ids if it belongs to another node.
 */
export function ownMetaProperties(
  disk: Disk,
  logDir: string,
  own: { readonly nodeId: number; readonly configFile: string | undefined },
): MetaProperties {
  const found = readMetaProperties(disk, logDir);
  if (found === undefined) {
    checkNoOrphanedLog(disk, logDir);
    const command = `milena storage format --cluster-id <id> --config ${own.configFile === undefined ? '<file>' : shellWord(own.configFile)}`;
    throw new UnusableLogDirectory(`log directory ${logDir} is not formatted; run ${command}`);
  }
  checkMetaProperties(logDir, found, own);
  return found;
}
