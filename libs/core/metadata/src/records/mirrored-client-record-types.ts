import { Map } from 'immutable';
import { MalformedInput } from '@milena/bytes';
import type { Uuid } from '@milena/model';
import { MirroredAclRecordSchema, MirroredQuotaRecordSchema } from '@milena/proto/metadata/mirror_records';
import { aclKey, type Acl } from '../acls/acl';
import { numberedAcl, readAcl } from '../acls/acl-forms';
import { quotaKey, type QuotaEntity } from '../client-quotas';
import { recordMessage } from '../codec/record-message';
import { quotaEntityOnWire } from '../codec/wire-values';
import type { PartTable, RecordTypes } from './record-type';
import { sortedBy } from './sorted-by';

/** Marks an existing ACL as one that a link has created. Any later record about the ACL removes the mark. */
export interface MirroredAclRecord {
  readonly type: 'MirroredAclRecord';
  readonly linkId: Uuid;
  readonly acl: Acl;
}

/** Marks an existing client quota as one that a link has set. Any later record about the quota removes the mark. */
export interface MirroredQuotaRecord {
  readonly type: 'MirroredQuotaRecord';
  readonly linkId: Uuid;
  readonly entity: QuotaEntity;
  readonly key: string;
}

export type MirroredClientRecord = MirroredAclRecord | MirroredQuotaRecord;

export interface MirroredClientParts {
  /** By `aclKey`. */
  mirroredAcls: Map<string, MirroredAclRecord>;
  /** By `quotaKey`. */
  mirroredQuotas: Map<string, MirroredQuotaRecord>;
}

export const MIRRORED_CLIENT_RECORD_TYPES: RecordTypes<MirroredClientRecord, MirroredClientParts> = {
  MirroredAclRecord: {
    id: 116,
    message: recordMessage(
      MirroredAclRecordSchema,
      ({ linkId, acl }: MirroredAclRecord) => ({ linkId, acl: numberedAcl(acl) }),
      ({ linkId, acl }) => {
        if (acl === undefined) throw new MalformedInput('the mirrored ACL is missing');
        return { type: 'MirroredAclRecord', linkId, acl: readAcl(acl) };
      },
    ),
    replay: (draft, record) => {
      draft.mirroredAcls = draft.mirroredAcls.set(aclKey(record.acl), record);
    },
  },
  MirroredQuotaRecord: {
    id: 117,
    message: recordMessage(
      MirroredQuotaRecordSchema,
      ({ linkId, entity, key }: MirroredQuotaRecord) => ({ linkId, entity: quotaEntityOnWire.toWire(entity), key }),
      ({ linkId, entity, key }) => ({
        type: 'MirroredQuotaRecord',
        linkId,
        entity: quotaEntityOnWire.fromWire(entity),
        key,
      }),
    ),
    replay: (draft, record) => {
      draft.mirroredQuotas = draft.mirroredQuotas.set(quotaKey(record), record);
    },
  },
};

/** In a snapshot these must follow the ACLs and quotas, whose records remove the marks. */
export const MIRRORED_CLIENT_PARTS: PartTable<MirroredClientParts, MirroredClientRecord> = {
  mirroredAcls: { empty: Map(), snapshot: sortedValues },
  mirroredQuotas: { empty: Map(), snapshot: sortedValues },
};

function sortedValues<Value>(entries: Map<string, Value>): Iterable<Value> {
  return Array.from(
    sortedBy(entries, ([key]) => key),
    ([, value]) => value,
  );
}
