import { Map } from 'immutable';
import {
  AccessControlEntrySchema,
  ClientQuotaRecordSchema,
  RemoveUserScramCredentialRecordSchema,
  UserScramCredentialRecordSchema,
} from '@milena/proto/metadata/records';
import { aclKey, type Acl } from '../acls/acl';
import { numberedAcl, readAcl } from '../acls/acl-forms';
import { quotaEntityKey, quotaKey, type QuotaEntity } from '../client-quotas';
import { recordMessage } from '../codec/record-message';
import { quotaEntityOnWire, scramMechanismOnWire } from '../codec/wire-values';
import { scramCredentialKey, type ScramCredential } from '../scram-credential';
import type { MirroredClientParts } from './mirrored-client-record-types';
import type { PartTable, RecordTypes } from './record-type';
import { sortedBy } from './sorted-by';

/** One quota of clients is set, or removed when `value` is absent (KIP-546). */
export interface ClientQuotaRecord {
  readonly type: 'ClientQuotaRecord';
  readonly entity: QuotaEntity;
  /** The quota key, such as `producer_byte_rate`. */
  readonly key: string;
  readonly value?: number;
}

/** Sets a user's SCRAM credential, replacing any existing one for the same mechanism (KIP-554). */
export interface UserScramCredentialRecord extends ScramCredential {
  readonly type: 'UserScramCredentialRecord';
}

/** Removes a user's SCRAM credential for one mechanism. */
export interface RemoveUserScramCredentialRecord extends Pick<ScramCredential, 'user' | 'mechanism'> {
  readonly type: 'RemoveUserScramCredentialRecord';
}

export interface AccessControlEntryRecord extends Acl {
  readonly type: 'AccessControlEntryRecord';
}

export interface RemoveAccessControlEntryRecord extends Acl {
  readonly type: 'RemoveAccessControlEntryRecord';
}

/** A record that changes a client quota, a SCRAM credential or an ACL. */
export type ClientRecord =
  | ClientQuotaRecord
  | UserScramCredentialRecord
  | RemoveUserScramCredentialRecord
  | AccessControlEntryRecord
  | RemoveAccessControlEntryRecord;

export interface ClientParts {
  clientQuotas: Map<string, { readonly entity: QuotaEntity; readonly limits: Map<string, number> }>;
  scramCredentials: Map<string, ScramCredential>;
  acls: Map<string, Acl>;
}

export interface ClientDraft extends ClientParts, MirroredClientParts {
  /** The replayed records, in order. */
  readonly clientRecords: ClientRecord[];
}

export const CLIENT_RECORD_TYPES: RecordTypes<ClientRecord, ClientDraft> = {
  ClientQuotaRecord: {
    id: 14,
    message: recordMessage(
      ClientQuotaRecordSchema,
      ({ entity, key, value }: ClientQuotaRecord) => ({
        entity: quotaEntityOnWire.toWire(entity),
        key,
        ...(value === undefined ? {} : { value }),
      }),
      ({ entity, key, value }) => ({
        type: 'ClientQuotaRecord',
        entity: quotaEntityOnWire.fromWire(entity),
        key,
        ...(value === undefined ? {} : { value }),
      }),
    ),
    replay: (draft, record) => {
      const { entity, key, value } = record;
      const entityKey = quotaEntityKey(entity);
      const quotas = draft.clientQuotas.asMutable();
      const before = quotas.get(entityKey)?.limits ?? Map<string, number>();
      const limits = value === undefined ? before.delete(key) : before.set(key, value);
      draft.clientQuotas = limits.isEmpty() ? quotas.delete(entityKey) : quotas.set(entityKey, { entity, limits });
      draft.mirroredQuotas = draft.mirroredQuotas.delete(quotaKey(record));
      draft.clientRecords.push(record);
    },
  },
  UserScramCredentialRecord: {
    id: 11,
    message: recordMessage(
      UserScramCredentialRecordSchema,
      ({ user, mechanism, salt, storedKey, serverKey, iterations }: UserScramCredentialRecord) => ({
        name: user,
        mechanism: scramMechanismOnWire.toWire(mechanism),
        salt,
        storedKey,
        serverKey,
        iterations,
      }),
      ({ name, mechanism, salt, storedKey, serverKey, iterations }) => ({
        type: 'UserScramCredentialRecord',
        user: name,
        mechanism: scramMechanismOnWire.fromWire(mechanism),
        // Copy the bytes: they may be views into a buffer that holds many records.
        salt: Buffer.from(salt),
        storedKey: Buffer.from(storedKey),
        serverKey: Buffer.from(serverKey),
        iterations,
      }),
    ),
    replay: (draft, record) => {
      const { type: _type, ...credential } = record;
      draft.scramCredentials = draft.scramCredentials.asMutable().set(scramCredentialKey(credential), credential);
      draft.clientRecords.push(record);
    },
  },
  RemoveUserScramCredentialRecord: {
    id: 22,
    message: recordMessage(
      RemoveUserScramCredentialRecordSchema,
      ({ user, mechanism }: RemoveUserScramCredentialRecord) => ({
        name: user,
        mechanism: scramMechanismOnWire.toWire(mechanism),
      }),
      ({ name, mechanism }) => ({
        type: 'RemoveUserScramCredentialRecord',
        user: name,
        mechanism: scramMechanismOnWire.fromWire(mechanism),
      }),
    ),
    replay: (draft, record) => {
      draft.scramCredentials = draft.scramCredentials.delete(scramCredentialKey(record));
      draft.clientRecords.push(record);
    },
  },
  AccessControlEntryRecord: {
    id: 18,
    message: recordMessage(
      AccessControlEntrySchema,
      (record: AccessControlEntryRecord) => numberedAcl(record),
      (message) => ({ type: 'AccessControlEntryRecord', ...readAcl(message) }),
    ),
    replay: (draft, record) => {
      const { type: _type, ...acl } = record;
      const key = aclKey(acl);
      draft.acls = draft.acls.asMutable().set(key, acl);
      draft.mirroredAcls = draft.mirroredAcls.delete(key);
      draft.clientRecords.push(record);
    },
  },
  RemoveAccessControlEntryRecord: {
    id: 19,
    message: recordMessage(
      AccessControlEntrySchema,
      (record: RemoveAccessControlEntryRecord) => numberedAcl(record),
      (message) => ({ type: 'RemoveAccessControlEntryRecord', ...readAcl(message) }),
    ),
    replay: (draft, record) => {
      const key = aclKey(record);
      draft.acls = draft.acls.asMutable().delete(key);
      draft.mirroredAcls = draft.mirroredAcls.delete(key);
      draft.clientRecords.push(record);
    },
  },
};

export const CLIENT_PARTS: PartTable<ClientParts, ClientRecord> = {
  clientQuotas: {
    empty: Map(),
    *snapshot(quotas) {
      for (const [, { entity, limits }] of sortedBy(quotas, ([key]) => key)) {
        for (const [key, value] of sortedBy(limits, ([name]) => name))
          yield { type: 'ClientQuotaRecord', entity, key, value };
      }
    },
  },
  scramCredentials: {
    empty: Map(),
    *snapshot(credentials) {
      for (const credential of sortedBy(credentials.values(), scramCredentialKey))
        yield { type: 'UserScramCredentialRecord', ...credential };
    },
  },
  acls: {
    empty: Map(),
    *snapshot(acls) {
      for (const acl of sortedBy(acls.values(), aclKey)) yield { type: 'AccessControlEntryRecord', ...acl };
    },
  },
};
