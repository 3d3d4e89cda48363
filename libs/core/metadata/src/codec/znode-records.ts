import type { MessageInitShape } from '@bufbuild/protobuf';
import { MalformedInput } from '@milena/bytes';
import {
  EndZookeeperSessionRecordSchema,
  ZnodeRecordSchema,
  ZnodeTransactionRecordSchema,
  ZookeeperSessionRecordSchema,
  type ZnodeAclMessage,
  type ZnodeChangeMessage,
  type ZnodeLifetimeMessage,
} from '@milena/proto';
import type { AclEntry, ZnodeLifetime } from '../znodes/stored-znode';
import type {
  EndZookeeperSessionRecord,
  ZnodeChange,
  ZnodeRecord,
  ZnodeTransactionRecord,
  ZookeeperSessionRecord,
} from '../znodes/znode-records';
import { recordMessage, type RecordMessage } from './record-message';
import { longFromWire, offsetFromWire } from './wire-values';

/** Protobuf codec of ZookeeperSessionRecord. */
export const zookeeperSessionMessage: RecordMessage<ZookeeperSessionRecord> = recordMessage(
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
);

/** Protobuf codec of EndZookeeperSessionRecord. */
export const endZookeeperSessionMessage: RecordMessage<EndZookeeperSessionRecord> = recordMessage(
  EndZookeeperSessionRecordSchema,
  ({ sessionId }: EndZookeeperSessionRecord) => ({ sessionId: BigInt(sessionId) }),
  ({ sessionId }) => ({ type: 'EndZookeeperSessionRecord', sessionId: offsetFromWire(sessionId) }),
);

/** Protobuf codec of ZnodeTransactionRecord. */
export const znodeTransactionMessage: RecordMessage<ZnodeTransactionRecord> = recordMessage(
  ZnodeTransactionRecordSchema,
  ({ timeMs, changes }: ZnodeTransactionRecord) => ({ timeMs: BigInt(timeMs), changes: changes.map(changeToWire) }),
  ({ timeMs, changes }) => ({
    type: 'ZnodeTransactionRecord',
    timeMs: longFromWire(timeMs),
    changes: changes.map(changeFromWire),
  }),
);

/** Protobuf codec of ZnodeRecord. */
export const znodeMessage: RecordMessage<ZnodeRecord> = recordMessage(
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
);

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
