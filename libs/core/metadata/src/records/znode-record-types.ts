import type { MessageInitShape } from '@bufbuild/protobuf';
import { MalformedInput } from '@milena/bytes';
import {
  EndZookeeperSessionRecordSchema,
  ZnodeRecordSchema,
  ZnodeTransactionRecordSchema,
  ZookeeperSessionRecordSchema,
  type ZnodeAcl as ZnodeAclMessage,
  type ZnodeChange as ZnodeChangeMessage,
  type ZnodeLifetime as ZnodeLifetimeMessage,
} from '@milena/proto/metadata/znode_records';
import { decodePlainTransaction, encodePlainTransaction } from '../codec/plain-znode-records';
import { recordMessage } from '../codec/record-message';
import { longFromWire, offsetFromWire } from '../codec/wire-values';
import type { AclEntry, ZnodeLifetime } from '../znodes/stored-znode';
import type {
  AnyZnodeRecord,
  EndZookeeperSessionRecord,
  ZnodeChange,
  ZnodeRecord,
  ZnodeTransactionRecord,
  ZookeeperSessionRecord,
} from '../znodes/znode-records';
import type { ZnodesDelta } from '../znodes/znodes-delta';
import { noZnodes, type ZnodesImage } from '../znodes/znodes-image';
import type { PartTable, RecordTypes } from './record-type';
import { sortedBy } from './sorted-by';

export interface ZnodeParts {
  znodes: ZnodesImage;
}

export interface ZnodeDraft {
  readonly znodes: ZnodesDelta;
}

export const ZNODE_RECORD_TYPES: RecordTypes<AnyZnodeRecord, ZnodeDraft> = {
  ZookeeperSessionRecord: {
    id: 100,
    message: recordMessage(
      ZookeeperSessionRecordSchema,
      ({ sessionId, timeoutMs, attachment, password }: ZookeeperSessionRecord) => ({
        timeoutMs,
        attachment,
        ...(password === undefined ? {} : { password }),
        ...(sessionId === undefined ? {} : { sessionId: BigInt(sessionId) }),
      }),
      ({ sessionId, timeoutMs, attachment, password }) => ({
        type: 'ZookeeperSessionRecord',
        timeoutMs,
        attachment,
        ...(password === undefined ? {} : { password: Buffer.from(password) }),
        ...(sessionId === undefined ? {} : { sessionId: offsetFromWire(sessionId) }),
      }),
    ),
    replay: ({ znodes }, record, offset) => znodes.attachSession(record, offset),
  },
  EndZookeeperSessionRecord: {
    id: 101,
    message: recordMessage(
      EndZookeeperSessionRecordSchema,
      ({ sessionId }: EndZookeeperSessionRecord) => ({ sessionId: BigInt(sessionId) }),
      ({ sessionId }) => ({ type: 'EndZookeeperSessionRecord', sessionId: offsetFromWire(sessionId) }),
    ),
    replay: ({ znodes }, record, offset) => znodes.change(record, offset),
  },
  ZnodeTransactionRecord: {
    id: 102,
    message: recordMessage(
      ZnodeTransactionRecordSchema,
      ({ timeMs, changes }: ZnodeTransactionRecord) => ({ timeMs: BigInt(timeMs), changes: changes.map(changeToWire) }),
      ({ timeMs, changes }) => ({
        type: 'ZnodeTransactionRecord',
        timeMs: longFromWire(timeMs),
        changes: changes.map(changeFromWire),
      }),
    ),
    fastPath: { encode: encodePlainTransaction, decode: decodePlainTransaction },
    replay: ({ znodes }, record, offset) => znodes.change(record, offset),
  },
  ZnodeRecord: {
    id: 103,
    message: recordMessage(
      ZnodeRecordSchema,
      ({ type: _type, data, acl, lifetime, czxid, mzxid, pzxid, ctimeMs, mtimeMs, ...others }: ZnodeRecord) => ({
        ...others,
        data: dataToWire(data),
        acl: { entries: [...acl] },
        lifetime: lifetimeToWire(lifetime),
        czxid: BigInt(czxid),
        mzxid: BigInt(mzxid),
        pzxid: BigInt(pzxid),
        ctimeMs: BigInt(ctimeMs),
        mtimeMs: BigInt(mtimeMs),
      }),
      ({ path, data, acl, lifetime, czxid, mzxid, pzxid, ctimeMs, mtimeMs, version, aversion, childrenCreated }) => ({
        type: 'ZnodeRecord',
        path,
        data: dataFromWire(data),
        acl: aclFromWire(acl),
        lifetime: lifetimeFromWire(lifetime),
        czxid: longFromWire(czxid),
        mzxid: longFromWire(mzxid),
        pzxid: longFromWire(pzxid),
        ctimeMs: longFromWire(ctimeMs),
        mtimeMs: longFromWire(mtimeMs),
        version,
        aversion,
        childrenCreated,
      }),
    ),
    replay: ({ znodes }, record) => znodes.load(record),
  },
};

export const ZNODE_PARTS: PartTable<ZnodeParts, AnyZnodeRecord> = {
  znodes: {
    empty: noZnodes,
    *snapshot(znodes) {
      for (const { id: sessionId, ephemerals: _ephemerals, ...state } of sortedBy(znodes.sessions(), ({ id }) => id)) {
        yield { type: 'ZookeeperSessionRecord', sessionId, ...state };
      }
      if (znodes.lastTimeMs > 0) yield { type: 'ZnodeTransactionRecord', timeMs: znodes.lastTimeMs, changes: [] };
      if (znodes.hasZnodesOf(noZnodes)) return;
      // Sorting puts every parent before its children.
      for (const path of [...znodes.paths()].sort()) {
        const { children: _, descendantCount: _count, descendantBytes: _bytes, ...state } = znodes.existing(path);
        yield { type: 'ZnodeRecord', path, ...state };
      }
    },
  },
};

function changeToWire(
  change: ZnodeChange,
): NonNullable<MessageInitShape<typeof ZnodeTransactionRecordSchema>['changes']>[number] {
  const { path } = change;
  switch (change.kind) {
    case 'create': {
      const { data, acl, lifetime } = change;
      const value = { data: dataToWire(data), acl: { entries: [...acl] }, lifetime: lifetimeToWire(lifetime) };
      return { path, change: { case: 'create', value } };
    }
    case 'delete':
      return { path, change: { case: 'delete', value: {} } };
    case 'data':
      return { path, change: { case: 'data', value: dataToWire(change.data) } };
    case 'acl':
      return { path, change: { case: 'acl', value: { entries: [...change.acl] } } };
    case 'sequence':
      return { path, change: { case: 'childrenCreated', value: change.childrenCreated } };
  }
}

function changeFromWire({ path, change }: ZnodeChangeMessage): ZnodeChange {
  switch (change.case) {
    case 'create': {
      const { data, acl, lifetime } = change.value;
      return {
        kind: 'create',
        path,
        data: dataFromWire(data),
        acl: aclFromWire(acl),
        lifetime: lifetimeFromWire(lifetime),
      };
    }
    case 'delete':
      return { kind: 'delete', path };
    case 'data':
      return { kind: 'data', path, data: dataFromWire(change.value) };
    case 'acl':
      return { kind: 'acl', path, acl: aclFromWire(change.value) };
    case 'childrenCreated':
      return { kind: 'sequence', path, childrenCreated: change.value };
    case undefined:
      throw new MalformedInput(`the change of znode ${path} has no operation`);
  }
}

function dataToWire(data: Buffer | undefined): { readonly value?: Uint8Array } {
  return data === undefined ? {} : { value: data };
}

/** Copies the data, so that the znode does not keep the entire batch buffer in memory. */
function dataFromWire(message: { readonly value?: Uint8Array | undefined } | undefined): Buffer | undefined {
  return message?.value === undefined ? undefined : Buffer.from(message.value);
}

function aclFromWire(message: ZnodeAclMessage | undefined): readonly AclEntry[] {
  return (message?.entries ?? []).map(({ permissions, scheme, id }) => ({ permissions, scheme, id }));
}

function lifetimeToWire({ sessionId, isContainer, ttlMs }: ZnodeLifetime) {
  return {
    isContainer: isContainer === true,
    ...(sessionId === undefined ? {} : { sessionId: BigInt(sessionId) }),
    ...(ttlMs === undefined ? {} : { ttlMs: BigInt(ttlMs) }),
  };
}

function lifetimeFromWire(message: ZnodeLifetimeMessage | undefined): ZnodeLifetime {
  return {
    ...(message?.sessionId === undefined ? {} : { sessionId: offsetFromWire(message.sessionId) }),
    ...(message?.isContainer === true ? { isContainer: true } : {}),
    ...(message?.ttlMs === undefined ? {} : { ttlMs: longFromWire(message.ttlMs) }),
  };
}
