import { Map } from 'immutable';
import { aclKey } from './acls/acl';
import { quotaEntityKey } from './client-quotas';
import type { ImageContents } from './metadata-image';
import type {
  AccessControlEntryRecord,
  ClientQuotaRecord,
  RemoveAccessControlEntryRecord,
  RemoveUserScramCredentialRecord,
  UserScramCredentialRecord,
} from './metadata-record';
import { scramCredentialKey } from './scram-credential';

/** A record that changes a client quota, a SCRAM credential or an ACL. */
export type ClientRecord =
  | ClientQuotaRecord
  | UserScramCredentialRecord
  | RemoveUserScramCredentialRecord
  | AccessControlEntryRecord
  | RemoveAccessControlEntryRecord;

type Clients = Pick<ImageContents, 'clientQuotas' | 'scramCredentials' | 'acls'>;

/** The part of a metadata delta that holds client quotas, SCRAM credentials and ACLs. */
export class ClientsDelta {
  /** The replayed records, in order. */
  readonly records: ClientRecord[] = [];
  readonly #clientQuotas: Clients['clientQuotas'];
  /** Stays the same object unless it is changed: see `MetadataImage.scramCacheKey`. */
  #scramCredentials: Clients['scramCredentials'];
  /** Stays the same object unless it is changed, because authorizers cache an index of it. */
  #acls: Clients['acls'];

  constructor({ clientQuotas, scramCredentials, acls }: Clients) {
    this.#acls = acls;
    this.#clientQuotas = clientQuotas.asMutable();
    this.#scramCredentials = scramCredentials;
  }

  apply(): Clients {
    return {
      acls: this.#acls,
      clientQuotas: this.#clientQuotas.asImmutable(),
      scramCredentials: this.#scramCredentials,
    };
  }

  changeQuota(record: ClientQuotaRecord): void {
    const { entity, key, value } = record;
    const entityKey = quotaEntityKey(entity);
    const before = this.#clientQuotas.get(entityKey)?.limits ?? Map<string, number>();
    const limits = value === undefined ? before.delete(key) : before.set(key, value);
    if (limits.isEmpty()) this.#clientQuotas.delete(entityKey);
    else this.#clientQuotas.set(entityKey, { entity, limits });
    this.records.push(record);
  }

  changeAcl(record: AccessControlEntryRecord | RemoveAccessControlEntryRecord): void {
    const { type, ...acl } = record;
    this.#acls =
      type === 'AccessControlEntryRecord' ? this.#acls.set(aclKey(acl), acl) : this.#acls.delete(aclKey(acl));
    this.records.push(record);
  }

  setCredential(record: UserScramCredentialRecord): void {
    const { type: _type, ...credential } = record;
    this.#scramCredentials = this.#scramCredentials.set(scramCredentialKey(credential), credential);
    this.records.push(record);
  }

  removeCredential(record: RemoveUserScramCredentialRecord): void {
    this.#scramCredentials = this.#scramCredentials.delete(scramCredentialKey(record));
    this.records.push(record);
  }
}
