import { ByteWriter } from '@milena/bytes';
import { unreachable } from '@milena/model';
import { writeBytes, writeText, writeTexts } from '../jute/jute-writer';
import { writeAcl } from '../protocol/acl';
import { OPERATION_IDS } from '../protocol/operation';
import type {
  AddWatchRequest,
  CreateRequest,
  SelectWatchesRequest,
  SetWatchesFields,
  ZookeeperRequest,
} from '../protocol/request';

/**
 * The requests that this client can send: all except persistent watches, watch removal and checks, reconfig and SASL.
 */
export type ClientRequest = Exclude<
  ZookeeperRequest,
  AddWatchRequest | SelectWatchesRequest | { readonly operation: 'reconfig' | 'sasl' | 'setWatches2' }
>;

/** Encodes a request with its header: xid and opcode. */
export function encodeRequest(xid: number, request: ClientRequest): Buffer {
  const writer = new ByteWriter(64);
  writer.int32(xid);
  writer.int32(OPERATION_IDS[request.operation]);
  writeRequestBody(writer, request);
  return writer.finish();
}

export function writeRequestBody(writer: ByteWriter, request: ClientRequest): void {
  switch (request.operation) {
    case 'exists':
    case 'getData':
    case 'getChildren':
    case 'getChildren2':
      writeText(writer, request.path);
      return writer.boolean(request.watch);
    case 'getAcl':
    case 'sync':
    case 'getEphemerals':
    case 'getAllChildrenNumber':
      return writeText(writer, request.path);
    case 'ping':
    case 'closeSession':
    case 'whoAmI':
      return;
    case 'auth':
      writer.int32(0);
      writeText(writer, request.scheme);
      return writeBytes(writer, request.credentials);
    case 'setWatches':
      return writeSetWatches(writer, request);
    case 'create':
    case 'create2':
    case 'createContainer':
    case 'createTtl':
      return writeCreate(writer, request);
    case 'delete':
    case 'check':
      writeText(writer, request.path);
      return writer.int32(request.version);
    case 'setData':
      writeText(writer, request.path);
      writeBytes(writer, request.data);
      return writer.int32(request.version);
    case 'setAcl':
      writeText(writer, request.path);
      writeAcl(writer, request.acl);
      return writer.int32(request.version);
    case 'raiseSequence':
      writeText(writer, request.path);
      return writer.int32(request.counter);
    case 'multi':
      return writeSteps(writer, request.steps);
    case 'multiRead':
      return writeSteps(writer, request.reads);
    default:
      return unreachable(request);
  }
}

function writeSetWatches(writer: ByteWriter, request: SetWatchesFields): void {
  writer.bigInt64(request.relativeZxid);
  for (const paths of [request.data, request.exist, request.child]) writeTexts(writer, paths);
}

function writeCreate(writer: ByteWriter, { path, data, acl, flags, ttlMs }: CreateRequest): void {
  writeText(writer, path);
  writeBytes(writer, data);
  writeAcl(writer, acl);
  writer.int32(flags);
  if (ttlMs !== undefined) writer.int64(ttlMs);
}

/**
 * Writes the steps of a multi, each after a header {int type, bool done, int error}. A header with `done` ends them.
 */
function writeSteps(writer: ByteWriter, steps: readonly ClientRequest[]): void {
  for (const step of steps) {
    writeStepHeader(writer, OPERATION_IDS[step.operation], false);
    writeRequestBody(writer, step);
  }
  writeStepHeader(writer, -1, true);
}

function writeStepHeader(writer: ByteWriter, operationId: number, isDone: boolean): void {
  writer.int32(operationId);
  writer.boolean(isDone);
  writer.int32(-1);
}
