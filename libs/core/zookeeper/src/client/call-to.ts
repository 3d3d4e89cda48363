import type { AclEntry } from '@milena/metadata';
import type { ByteReader } from '@milena/bytes';
import { OPEN_ACL, readAcl } from '../protocol/acl';
import { readOptionalBytes, readText, readTexts } from '../jute/jute-reader';
import type { MultiRequest, TransactionStep, WatchableRead } from '../protocol/request';
import type { ZnodeStat } from '../protocol/znode-stat';
import { pathBelow } from './chroot';
import { readStat } from './reply-reader';
import { readStepResults, skipStepResult, type StepResults } from './step-results';
import type { ZookeeperCall, ZookeeperStep } from './zookeeper-call';

/** Create mode and ACL of a new znode. */
export interface CreateOptions {
  /** Whether the znode is deleted when the session ends. */
  readonly isEphemeral?: boolean;
  /** Whether the server appends a sequence number, unique under the parent, to the path. */
  readonly isSequential?: boolean;
  /** ACL of the new znode. Default: `OPEN_ACL`. */
  readonly acl?: readonly AclEntry[];
}

/** Options of a read: whether it sets a one-time watch. */
export interface ReadOptions {
  readonly watch?: boolean;
}

/** Result of a create. The path of a sequential znode includes its sequence number. */
export interface CreatedZnode {
  readonly path: string;
  readonly stat: ZnodeStat;
}

/** Result of getData: the data and Stat of a znode. */
export interface ZnodeData {
  readonly data: Buffer | undefined;
  readonly stat: ZnodeStat;
}

/** Result of getChildren: the child names, unordered, and the parent's Stat. */
export interface ZnodeChildren {
  readonly names: readonly string[];
  readonly stat: ZnodeStat;
}

const ANY_VERSION = -1;

/** Builders for ZooKeeper client calls, named as in ZooKeeper. An omitted version matches any version. */
export const callTo = {
  create(path: string, data?: Buffer, options: CreateOptions = {}): ZookeeperStep<CreatedZnode> {
    const { isEphemeral = false, isSequential = false, acl = OPEN_ACL } = options;
    const flags = (isEphemeral ? 1 : 0) + (isSequential ? 2 : 0);
    return step({ operation: 'create2', path, data, acl, flags }, (body, chroot) => ({
      path: pathBelow(chroot, readText(body)),
      stat: readStat(body),
    }));
  },

  delete(path: string, version = ANY_VERSION): ZookeeperStep<undefined> {
    return step({ operation: 'delete', path, version }, () => undefined);
  },

  setData(path: string, data: Buffer | undefined, version = ANY_VERSION): ZookeeperStep<ZnodeStat> {
    return step({ operation: 'setData', path, data, version }, readStat);
  },

  /** Replaces the ACL of a znode. `version` is the expected ACL version. */
  setAcl(path: string, acl: readonly AclEntry[], version = ANY_VERSION): ZookeeperCall<ZnodeStat> {
    const request = { operation: 'setAcl', path, acl, version } as const;
    return { request, readResult: (body) => ({ ok: true, value: readStat(body) }) };
  },

  /** Returns the ACL of a znode. Without the admin permission, the hash in a `digest` entry is replaced by `x`. */
  getAcl(path: string): ZookeeperCall<readonly AclEntry[]> {
    return { request: { operation: 'getAcl', path }, readResult: (body) => ({ ok: true, value: readAcl(body) }) };
  },

  /** Raises the sequence counter of a znode in a shim; see `RaiseSequenceRequest`. */
  raiseSequence(path: string, counter: number): ZookeeperCall<undefined> {
    return {
      request: { operation: 'raiseSequence', path, counter },
      readResult: () => ({ ok: true, value: undefined }),
    };
  },

  /** Fails a multi if the znode is missing or has a different version. ZooKeeper accepts it only inside a multi. */
  check(path: string, version = ANY_VERSION): ZookeeperStep<undefined> {
    return step({ operation: 'check', path, version }, () => undefined);
  },

  /** Runs all steps atomically and returns the result of each. */
  multi<const Steps extends readonly ZookeeperStep<unknown>[]>(steps: Steps): ZookeeperCall<StepResults<Steps>> {
    return {
      request: { operation: 'multi', steps: steps.map(({ request }) => request) },
      readResult: (body, chroot) => readStepResults(steps, body, chroot),
    };
  },

  /** Runs a prebuilt multi request and discards the results of its steps. */
  transaction(request: MultiRequest): ZookeeperCall<readonly void[]> {
    return callTo.multi(request.steps.map((each) => step(each, (body) => skipStepResult(each, body))));
  },

  /** Returns the Stat, or undefined if the znode does not exist. A watch then fires on its creation. */
  exists(path: string, options?: ReadOptions): ZookeeperCall<ZnodeStat | undefined> {
    const call = read<ZnodeStat | undefined>({ operation: 'exists', path, ...watchOf(options) }, readStat);
    return { ...call, ifMissing: { ok: true, value: undefined } };
  },

  getData(path: string, options?: ReadOptions): ZookeeperCall<ZnodeData> {
    return read({ operation: 'getData', path, ...watchOf(options) }, (body) => {
      const data = readOptionalBytes(body);
      // Copy the data: a view would retain the entire receive buffer.
      return { data: data === undefined ? undefined : Buffer.from(data), stat: readStat(body) };
    });
  },

  getChildren(path: string, options?: ReadOptions): ZookeeperCall<ZnodeChildren> {
    return read({ operation: 'getChildren2', path, ...watchOf(options) }, (body) => ({
      names: readTexts(body),
      stat: readStat(body),
    }));
  },

  /** Closes the session, which deletes its ephemeral znodes. */
  closeSession(): ZookeeperCall<undefined> {
    return { request: { operation: 'closeSession' }, readResult: () => ({ ok: true, value: undefined }) };
  },
} as const;

function step<Response>(
  request: TransactionStep,
  readResponse: (body: ByteReader, chroot: string) => Response,
): ZookeeperStep<Response> {
  return {
    request,
    readResponse,
    readResult: (body, chroot) => ({ ok: true, value: readResponse(body, chroot) }),
  };
}

function read<Response>(request: WatchableRead, readResponse: (body: ByteReader) => Response): ZookeeperCall<Response> {
  return { request, readResult: (body) => ({ ok: true, value: readResponse(body) }) };
}

function watchOf({ watch = false }: ReadOptions = {}): Pick<WatchableRead, 'watch'> {
  return { watch };
}
