import { errorName, readChildren, readData, readPath, readStat } from '@milena/zookeeper/testing';
import { loggedSessionId, type ZnodeStat } from '@milena/zookeeper';
import type { ZookeeperReply } from '../../clients/zookeeper-connection';
import type { World } from '../../world';
import { ArmedWatches } from './armed-watches';
import { parentOf, type ZnodeHistory, type ZnodeState } from './znode-history';

/** A write request of a ZooKeeper client. */
export type ZnodeWrite =
  /** With `isNumbered` the znode is sequential: the server appends a number to the path. */
  | { readonly kind: 'create'; readonly path: string; readonly data: string; readonly isNumbered: boolean }
  | { readonly kind: 'set'; readonly path: string; readonly data: string; readonly version: number }
  | { readonly kind: 'delete'; readonly path: string };

/** A read request of a ZooKeeper client. */
export interface ZnodeRead {
  readonly of: 'existence' | 'data' | 'children';
  readonly path: string;
  readonly watch: boolean;
}

/**
 * Checks the responses to one ZooKeeper client against the committed records. Z1: a write takes effect between request
 * and response, and the reason for a rejection was true in that interval. Z3: a response shows the state at its zxid,
 * and zxids never decrease, even across servers.
 */
export class ClientView {
  readonly watches: ArmedWatches;
  /** The highest zxid that the client has seen. */
  zxid = 0;

  constructor(
    private readonly world: World,
    readonly history: ZnodeHistory,
    readonly client: string,
  ) {
    this.watches = new ArmedWatches(world, history, client);
  }

  /** Resets the view when the client starts a new session. */
  forget(): void {
    this.zxid = 0;
    this.watches.forget();
  }

  /** Checks the zxid of a response, and that no watch event up to that zxid is missing. */
  sees({ zxid }: Pick<ZookeeperReply, 'zxid'>): void {
    if (zxid < this.zxid) this.#report('Z3 reads', `got a response with zxid ${zxid} after ${this.zxid}`);
    this.zxid = zxid;
    this.watches.checkNoneMissed(zxid);
  }

  /** Checks the response to a write. `committed` is the latest zxid at the time of the request. */
  written(write: ZnodeWrite, committed: number, reply: ZookeeperReply): void {
    this.sees(reply);
    const { zxid, error } = reply;
    const isDone = error === 0;
    const isRight = isDone ? this.#isApplied(write, reply) : this.#isValidRejection(write, reply);
    if (isRight && (isDone ? zxid > committed : zxid >= committed)) return;
    const outcome = isDone ? 'done' : errorName(error);
    const was = JSON.stringify(this.history.at(write.path, zxid));
    const text = `got ${outcome} at zxid ${zxid} for ${JSON.stringify(write)} sent at ${committed}; the znode is ${was}`;
    this.#report('Z1 writes', text);
  }

  /** Checks the response to a read. `committed` is the lowest zxid that the read may reflect. */
  read({ of, path, watch }: ZnodeRead, committed: number, reply: ZookeeperReply): void {
    this.sees(reply);
    const { zxid, error } = reply;
    const state = this.history.at(path, zxid);
    const children = of === 'children' && state !== undefined ? this.history.childrenAt(path, zxid).join() : undefined;
    const expected = state === undefined ? 'NoNode' : (children ?? stateText(state, of === 'data' ? state.data : ''));
    const found = error === 0 ? replyText(of, reply) : errorName(error);
    if (found !== expected)
      this.#report('Z3 reads', `read ${found} from ${path} at zxid ${zxid}, expected ${expected}`);
    if (zxid < committed) this.#report('Z3 reads', `read at zxid ${zxid} after a sync, but ${committed} was committed`);
    if (!watch) return;
    if (error === 0) this.watches.arm(of === 'children' ? 'child' : 'data', path, zxid);
    else if (of === 'existence') this.watches.arm('exist', path, zxid);
  }

  #isApplied(write: ZnodeWrite, { zxid, body }: ZookeeperReply): boolean {
    const path = write.kind === 'create' ? readPath(body) : write.path;
    const before = this.history.at(path, zxid - 1);
    const after = this.history.at(path, zxid);
    if (write.kind === 'delete') return before !== undefined && after === undefined;
    if (after?.mzxid !== zxid || after.data !== write.data) return false;
    if (write.kind === 'set') return write.version === -1 || write.version === before?.version;
    const isNamed = write.isNumbered ? path.replace(/\d{10}$/, '') === write.path : path === write.path;
    return before === undefined && isNamed;
  }

  #isValidRejection(write: ZnodeWrite, { zxid, error }: ZookeeperReply): boolean {
    const { kind, path } = write;
    const state = this.history.at(path, zxid);
    const parent = this.history.at(parentOf(path), zxid);
    switch (errorName(error)) {
      case 'NodeExists':
        return kind === 'create' && state !== undefined;
      case 'NoNode':
        return kind === 'create' ? parentOf(path) !== '' && parent === undefined : state === undefined;
      case 'NoChildrenForEphemerals':
        return kind === 'create' && parent?.sessionId !== undefined;
      case 'BadVersion':
        return kind === 'set' && state !== undefined && state.version !== write.version;
      case 'NotEmpty':
        return kind === 'delete' && this.history.childrenAt(path, zxid).length > 0;
      default:
        return false;
    }
  }

  #report(invariant: string, what: string): void {
    this.world.report(invariant, `${this.client} ${what}`);
  }
}

function replyText(of: ZnodeRead['of'], { body }: ZookeeperReply): string {
  if (of === 'children') return [...readChildren(body)].sort().join();
  if (of === 'existence') return statText(readStat(body), '');
  const { data, stat } = readData(body);
  return statText(stat, `${data}`);
}

function statText({ version, czxid, mzxid, ephemeralOwner }: ZnodeStat, data: string): string {
  const sessionId = ephemeralOwner === 0n ? undefined : loggedSessionId(ephemeralOwner);
  return stateText({ version, czxid, mzxid, sessionId }, data);
}

function stateText({ version, czxid, mzxid, sessionId }: Omit<ZnodeState, 'data'>, data: string): string {
  const owner = sessionId === undefined ? '' : ` of session ${sessionId}`;
  return `"${data}" version ${version}, czxid ${czxid}, mzxid ${mzxid}${owner}`;
}
