import {
  AccessControlEntrySchema,
  ClientQuotaRecordSchema,
  RemoveUserScramCredentialRecordSchema,
  UserScramCredentialRecordSchema,
} from '@milena/proto';
import { numberedAcl, readAcl } from '../acls/acl-forms';
import type {
  AccessControlEntryRecord,
  ClientQuotaRecord,
  RemoveAccessControlEntryRecord,
  RemoveUserScramCredentialRecord,
  UserScramCredentialRecord,
} from '../metadata-record';
import { recordMessage, type EmbeddableRecordMessage } from './record-message';
import { quotaEntityOnWire, scramMechanismOnWire } from './wire-values';

/** Protobuf codec of ClientQuotaRecord. */
export const clientQuotaMessage: EmbeddableRecordMessage<ClientQuotaRecord, typeof ClientQuotaRecordSchema> =
  recordMessage(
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
  );

/** Protobuf codec of UserScramCredentialRecord. */
export const userScramCredentialMessage: EmbeddableRecordMessage<
  UserScramCredentialRecord,
  typeof UserScramCredentialRecordSchema
> = recordMessage(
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
);

/** Protobuf codec of RemoveUserScramCredentialRecord. */
export const removeUserScramCredentialMessage: EmbeddableRecordMessage<
  RemoveUserScramCredentialRecord,
  typeof RemoveUserScramCredentialRecordSchema
> = recordMessage(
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
);

/** Protobuf codec of AccessControlEntryRecord. */
export const accessControlEntryMessage: EmbeddableRecordMessage<
  AccessControlEntryRecord,
  typeof AccessControlEntrySchema
> = recordMessage(
  AccessControlEntrySchema,
  (record: AccessControlEntryRecord) => numberedAcl(record),
  (message) => ({ type: 'AccessControlEntryRecord', ...readAcl(message) }),
);

/** Protobuf codec of RemoveAccessControlEntryRecord. */
export const removeAccessControlEntryMessage: EmbeddableRecordMessage<
  RemoveAccessControlEntryRecord,
  typeof AccessControlEntrySchema
> = recordMessage(
  AccessControlEntrySchema,
  (record: RemoveAccessControlEntryRecord) => numberedAcl(record),
  (message) => ({ type: 'RemoveAccessControlEntryRecord', ...readAcl(message) }),
);
