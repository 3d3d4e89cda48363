import type { AclEntry } from '@milena/metadata';
import { ByteWriter } from '@milena/bytes';
import { runAtOnce, unreachable, type Steps } from '@milena/model';
import { writeBytes, writeText, writeTexts, writeVector } from '../jute/jute-writer';
import { writeAcl } from './acl';
import { OPERATION_IDS } from './operation';
import { ZOOKEEPER_ERRORS, type ZookeeperError } from './zookeeper-error';
import { writeStat, type ZnodeStat } from './znode-stat';

/** An identity of a connection, as returned by whoAmI. */
export interface ClientIdentity {
  readonly scheme: string;
  readonly user: string;
}

/** One result of a multi or a multiRead. */
export type StepResult =
  | { readonly step: 'check' | 'delete' }
  | { readonly step: 'create'; readonly path: string }
  | { readonly step: 'create2'; readonly path: string; readonly stat: ZnodeStat }
  | { readonly step: 'setData'; readonly stat: ZnodeStat }
  | { readonly step: 'getData'; readonly data: Buffer | undefined; readonly stat: ZnodeStat }
  | { readonly step: 'getChildren'; readonly children: readonly string[] }
  | { readonly step: 'error'; readonly error: ZookeeperError | 'none' };

export type ReplyBody =
  | { readonly kind: 'nothing' }
  | { readonly kind: 'path'; readonly path: string }
  | { readonly kind: 'created'; readonly path: string; readonly stat: ZnodeStat }
  | { readonly kind: 'stat'; readonly stat: ZnodeStat }
  | { readonly kind: 'data'; readonly data: Buffer | undefined; readonly stat: ZnodeStat }
  | { readonly kind: 'children'; readonly children: readonly string[]; readonly stat?: ZnodeStat }
  | { readonly kind: 'acl'; readonly acl: readonly AclEntry[]; readonly stat: ZnodeStat }
  | { readonly kind: 'number'; readonly value: number }
  | { readonly kind: 'token'; readonly token: Buffer }
  | { readonly kind: 'identities'; readonly identities: readonly ClientIdentity[] }
  | { readonly kind: 'results'; readonly results: readonly StepResult[] };

/** The reply to a request: either a body or an error. */
export type Reply = ReplyBody | { readonly kind: 'error'; readonly error: ZookeeperError };

/** Results of a multi that are encoded in one step. */
const RESULTS_PER_STEP = 1_000;

/** The request that a reply belongs to, and the zxid that it reports. */
export interface ReplyHeader {
  readonly xid: number;
  readonly zxid: number;
}

/** Encodes a reply: int xid, long zxid, int error, then the body when there is no error. */
export function encodeReply(header: ReplyHeader, reply: Reply): Buffer {
  const writer = startReply(header, reply.kind === 'error' ? ZOOKEEPER_ERRORS[reply.error] : 0);
  if (reply.kind !== 'error') writeBody(writer, reply);
  return writer.finish();
}

/** Encodes the reply of a multi in steps. */
export function* encodeResultsReply(header: ReplyHeader, results: Iterable<StepResult>): Steps<Buffer> {
  const writer = startReply(header, 0);
  yield* writeResults(writer, results);
  return writer.finish();
}

function startReply({ xid, zxid }: ReplyHeader, error: number): ByteWriter {
  const writer = new ByteWriter(128);
  writer.int32(xid);
  writer.int64(zxid);
  writer.int32(error);
  return writer;
}

function writeBody(writer: ByteWriter, body: ReplyBody): void {
  switch (body.kind) {
    case 'nothing':
      return;
    case 'path':
      return writeText(writer, body.path);
    case 'created':
      writeText(writer, body.path);
      return writeStat(writer, body.stat);
    case 'stat':
      return writeStat(writer, body.stat);
    case 'data':
      writeBytes(writer, body.data);
      return writeStat(writer, body.stat);
    case 'children':
      writeTexts(writer, body.children);
      if (body.stat !== undefined) writeStat(writer, body.stat);
      return;
    case 'acl':
      writeAcl(writer, body.acl);
      return writeStat(writer, body.stat);
    case 'number':
      return writer.int32(body.value);
    case 'token':
      return writeBytes(writer, body.token);
    case 'identities':
      return writeVector(writer, body.identities, (_, { scheme, user }) => {
        writeText(writer, scheme);
        writeText(writer, user);
      });
    case 'results':
      return runAtOnce(writeResults(writer, body.results));
    default:
      return unreachable(body);
  }
}

/**
 * Writes the results of a multi, each after a header {int type, bool done, int error}. A header with `done` ends them.
 */
function* writeResults(writer: ByteWriter, results: Iterable<StepResult>): Steps {
  let count = 0;
  for (const result of results) {
    count += 1;
    if (count % RESULTS_PER_STEP === 0) yield;
    const error = result.step === 'error' ? errorNumber(result.error) : 0;
    writeStepHeader(writer, result.step === 'error' ? -1 : OPERATION_IDS[result.step], error);
    writeResult(writer, result, error);
  }
  writer.int32(-1);
  writer.boolean(true);
  writer.int32(-1);
}

function writeStepHeader(writer: ByteWriter, type: number, error: number): void {
  writer.int32(type);
  writer.boolean(false);
  writer.int32(error);
}

function writeResult(writer: ByteWriter, result: StepResult, error: number): void {
  switch (result.step) {
    case 'check':
    case 'delete':
      return;
    case 'create':
      return writeText(writer, result.path);
    case 'create2':
      writeText(writer, result.path);
      return writeStat(writer, result.stat);
    case 'setData':
      return writeStat(writer, result.stat);
    case 'getData':
      writeBytes(writer, result.data);
      return writeStat(writer, result.stat);
    case 'getChildren':
      return writeTexts(writer, result.children);
    case 'error':
      return writer.int32(error);
    default:
      return unreachable(result);
  }
}

function errorNumber(error: ZookeeperError | 'none'): number {
  return error === 'none' ? 0 : ZOOKEEPER_ERRORS[error];
}
