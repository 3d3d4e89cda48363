import type { AclEntry } from '@milena/metadata';
import { ByteReader, ByteWriter } from '@milena/bytes';
import { writeBytes, writeText } from '../jute/jute-writer';
import { readText } from '../jute/jute-reader';
import { writeAcl } from '../protocol/acl';
import { OPERATION_IDS, operationOf, type Operation } from '../protocol/operation';
import { readStat } from '../client/reply-reader';
import { errorName } from './client-codec';

/** Permission letters, as in ZooKeeper's CLI. */
const PERMISSIONS: readonly (readonly [string, number])[] = [
  ['c', 4],
  ['d', 8],
  ['r', 1],
  ['w', 2],
  ['a', 16],
];

/**
 * Encodes a write command of a transcript as a request packet:
 *
 *   create PATH [DATA] [ephemeral] [sequential] [container] [ttl=MS] [acl=LIST]
 *   delete PATH [version=N] | set PATH DATA [version=N] | setacl PATH LIST [version=N]
 *   multi STEP ; .. where a step is a create, delete or set, or check PATH [version=N]
 *   close
 *
 * DATA may be null or empty; a LIST is cdrwa:scheme:id,..
 */
export function writePacket(words: readonly string[]): Buffer {
  const writer = new ByteWriter();
  writer.int32(1);
  if (words[0] !== 'multi') {
    const { operation, write } = step(words);
    writer.int32(OPERATION_IDS[operation]);
    write(writer);
    return writer.finish();
  }
  writer.int32(OPERATION_IDS.multi);
  for (const one of words.slice(1).join(' ').split(' ; ')) {
    const { operation, write } = step(one.split(' '));
    writeStepHeader(writer, OPERATION_IDS[operation], false);
    write(writer);
  }
  writeStepHeader(writer, -1, true);
  return writer.finish();
}

function writeStepHeader(writer: ByteWriter, operationId: number, isDone: boolean): void {
  writer.int32(operationId);
  writer.boolean(isDone);
  writer.int32(-1);
}

interface Step {
  readonly operation: Operation;
  readonly write: (writer: ByteWriter) => void;
}

function step([command = '', path = '', ...words]: readonly string[]): Step {
  const version = Number(option(words, 'version') ?? -1);
  const of = (operation: Operation, writeMiddle?: (writer: ByteWriter) => void): Step => ({
    operation,
    write(writer) {
      writeText(writer, path);
      writeMiddle?.(writer);
      writer.int32(version);
    },
  });
  switch (command) {
    case 'create':
      return create(path, words);
    case 'delete':
    case 'check':
      return of(command);
    case 'set':
      return of('setData', (writer) => writeBytes(writer, dataOf(words[0])));
    case 'setacl':
      return of('setAcl', (writer) => writeAcl(writer, aclOf(words[0])));
    case 'close':
      return { operation: 'closeSession', write: () => undefined };
    default:
      throw new Error(`unknown command ${command}`);
  }
}

function create(path: string, words: readonly string[]): Step {
  const has = (name: string): boolean => words.includes(name);
  const ttl = option(words, 'ttl');
  const persistence = ttl === undefined ? (has('ephemeral') ? 1 : 0) : 5;
  const sequence = has('sequential') ? (ttl === undefined ? 2 : 1) : 0;
  const operation = has('container') ? 'createContainer' : ttl === undefined ? 'create' : 'createTtl';
  return {
    operation,
    write(writer) {
      writeText(writer, path);
      writeBytes(writer, dataOf(words[0]));
      writeAcl(writer, aclOf(option(words, 'acl')));
      writer.int32(has('container') ? 4 : persistence + sequence);
      if (ttl !== undefined) writer.bigInt64(BigInt(ttl));
    },
  };
}

function option(words: readonly string[], name: string): string | undefined {
  return words.find((word) => word.startsWith(`${name}=`))?.slice(name.length + 1);
}

function dataOf(text = 'null'): Buffer | undefined {
  if (text === 'null') return undefined;
  return Buffer.from(text === 'empty' ? '' : text);
}

function aclOf(text = 'cdrwa:world:anyone'): readonly AclEntry[] {
  return text
    .split(',')
    .filter((entry) => entry !== '')
    .map((entry) => {
      const [letters = '', scheme = '', ...id] = entry.split(':');
      const permissions = PERMISSIONS.reduce((sum, [letter, bit]) => sum + (letters.includes(letter) ? bit : 0), 0);
      return { permissions, scheme, id: id.join(':') };
    });
}

/** Formats an ACL in the transcript syntax `cdrwa:scheme:id,..`. */
export function aclText(acl: readonly AclEntry[]): string {
  const letters = (permissions: number): string =>
    PERMISSIONS.map(([letter, bit]) => ((permissions & bit) === 0 ? '' : letter)).join('');
  return acl.map(({ permissions, scheme, id }) => `${letters(permissions)}:${scheme}:${id}`).join(',');
}

/** Formats the reply to a write: its zxid, and the path, error or success of each step. */
export function replyText(packet: Buffer, [command = '']: readonly string[]): readonly string[] {
  const reader = new ByteReader(packet);
  reader.int32();
  const zxid = `zxid ${reader.int64()}`;
  const error = reader.int32();
  if (error !== 0) return [`${errorName(error)}, ${zxid}`];
  if (command === 'create') return [`${readText(reader)}, ${zxid}`];
  return command === 'multi' ? [zxid, ...resultTexts(reader)] : [zxid];
}

function* resultTexts(reader: ByteReader): Iterable<string> {
  for (;;) {
    const operationId = reader.int32();
    if (reader.boolean()) return;
    reader.int32();
    yield operationId === -1 ? errorName(reader.int32()) : resultText(reader, operationOf(operationId));
  }
}

function resultText(reader: ByteReader, operation: Operation | undefined): string {
  const path = operation?.startsWith('create') === true ? ` ${readText(reader)}` : '';
  const hasStat = operation === 'setData' || (path !== '' && operation !== 'create');
  const version = hasStat ? `, version ${readStat(reader).version}` : '';
  return `${operation}${path}${version}`;
}
