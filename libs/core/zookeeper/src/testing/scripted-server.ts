import { ByteReader } from '@milena/bytes';
import { encodeConnectResponse, readConnectRequest } from '../protocol/handshake';
import { operationOf } from '../protocol/operation';
import { encodeReply, type Reply, type ReplyBody, type StepResult } from '../protocol/reply';
import type { TransactionStep, ZookeeperRequest } from '../protocol/request';
import { readRequest, readRequestHeader } from '../protocol/request-reader';
import { encodeWatchEvent, type WatchEventType } from '../protocol/watch-event';
import type { ZookeeperError } from '../protocol/zookeeper-error';
import type { ZnodeStat } from '../protocol/znode-stat';

const SESSION_ID = 0xabn;

/** An arbitrary Stat. */
const stat: ZnodeStat = {
  czxid: 1,
  mzxid: 1,
  pzxid: 1,
  ctimeMs: 0,
  mtimeMs: 0,
  version: 3,
  cversion: 0,
  aversion: 0,
  ephemeralOwner: 0n,
  dataLength: 1,
  numChildren: 2,
};

/** A fake ZooKeeper server for one client. It parses requests and responds as the test instructs. */
export class ScriptedServer {
  #hasGreeted = false;
  #pending: { readonly xid: number; readonly request: ZookeeperRequest }[] = [];

  /** Parses a client packet and returns a description of it. */
  receive(packet: Buffer): string {
    if (!this.#hasGreeted) {
      const { sessionId, lastZxidSeen, timeoutMs } = readConnectRequest(packet);
      return `session 0x${sessionId.toString(16)} zxid ${lastZxidSeen} timeout ${timeoutMs}`;
    }
    const reader = new ByteReader(packet);
    const { xid, operationId } = readRequestHeader(reader);
    const request = readRequest(operationOf(operationId) ?? 'ping', reader);
    this.#pending.push({ xid, request });
    return `${xid} ${requestText(request)}`;
  }

  /** Returns the ConnectResponse. */
  connectResponse(timeoutMs: number): Buffer {
    this.#hasGreeted = true;
    const sessionId = timeoutMs === 0 ? 0n : SESSION_ID;
    return encodeConnectResponse({ timeoutMs, sessionId, password: Buffer.alloc(16, 7), readOnly: false });
  }

  /** Returns the reply to the oldest request. `step` is the index of the failed step of a multi. */
  reply(zxid: number, error?: ZookeeperError, step?: number): Buffer {
    const { xid, request } = this.#pending.shift() ?? { xid: 99, request: { operation: 'ping' } };
    return encodeReply({ xid, zxid }, replyTo(request, error, step));
  }

  event(type: WatchEventType, path: string): Buffer {
    return encodeWatchEvent({ type, path });
  }
}

function requestText(request: ZookeeperRequest): string {
  const { operation } = request;
  if (operation === 'multi') return `multi ${request.steps.map(requestText).join(' ; ')}`;
  if (operation === 'auth') return `auth ${request.scheme} ${request.credentials.toString()}`;
  if (operation === 'setWatches') {
    const { relativeZxid, data, exist, child } = request;
    return `setWatches since ${relativeZxid} data [${data.join()}] exist [${exist.join()}] child [${child.join()}]`;
  }
  const flags = 'flags' in request && request.flags !== 0 ? ` flags ${request.flags}` : '';
  const watch = 'watch' in request && request.watch ? ' watch' : '';
  return `${operation}${'path' in request ? ` ${request.path}` : ''}${flags}${watch}`;
}

function replyTo(request: ZookeeperRequest, error?: ZookeeperError, culprit?: number): Reply {
  if (request.operation === 'multi') {
    const results = request.steps.map((step, index) => stepResult(step, error, index - (culprit ?? 0)));
    return { kind: 'results', results };
  }
  return error === undefined ? bodyFor(request) : { kind: 'error', error };
}

/** Result of one multi step; one failure fails all. `distance` is this step's index minus that of the failed step. */
function stepResult(step: TransactionStep, error: ZookeeperError | undefined, distance: number): StepResult {
  if (error !== undefined) {
    return { step: 'error', error: distance < 0 ? 'none' : distance === 0 ? error : 'RuntimeInconsistency' };
  }
  if (step.operation === 'setData') return { step: 'setData', stat };
  if (step.operation === 'check' || step.operation === 'delete') return { step: step.operation };
  return { step: 'create2', path: madePath(step), stat };
}

function bodyFor(request: ZookeeperRequest): ReplyBody {
  switch (request.operation) {
    case 'getData':
      return { kind: 'data', data: Buffer.from('x'), stat };
    case 'getChildren2':
      return { kind: 'children', children: ['a', 'b'], stat };
    case 'create2':
      return { kind: 'created', path: madePath(request), stat };
    case 'exists':
    case 'setData':
    case 'setAcl':
      return { kind: 'stat', stat };
    default:
      return { kind: 'nothing' };
  }
}

function madePath({ path, flags }: { readonly path: string; readonly flags: number }): string {
  return flags >= 2 ? `${path}0000000007` : path;
}
