import { offset } from '@milena/model';
import {
  createDelta,
  createSnapshotDelta,
  emptyImage,
  imageRecords,
  type ClientQuotaRecord,
  type MetadataImage,
  type MetadataRecord,
} from '../index';
import { isSameImage } from '../testing';

const alice = { user: 'alice', mechanism: 'SCRAM-SHA-256' } as const;
const credential: MetadataRecord = {
  type: 'UserScramCredentialRecord',
  ...alice,
  salt: Buffer.from('salt'),
  storedKey: Buffer.from('stored'),
  serverKey: Buffer.from('server'),
  iterations: 4096,
};
const quota = { type: 'ClientQuotaRecord', entity: { user: 'alice', 'client-id': null } } as const;
const limits: readonly ClientQuotaRecord[] = [
  { ...quota, key: 'producer_byte_rate', value: 1000 },
  { ...quota, key: 'consumer_byte_rate', value: 2000 },
  { ...quota, entity: { user: 'alice' }, key: 'producer_byte_rate', value: 3000 },
];

function deltaOf(image: MetadataImage, records: readonly MetadataRecord[]) {
  const delta = createDelta(image);
  records.forEach((record, index) => delta.replay(record, offset(image.provenance.offset + 1 + index), 1));
  return { image: delta.apply(), delta };
}

describe('client quotas and credentials', () => {
  const { image, delta } = deltaOf(emptyImage, [...limits, credential]);

  it('are stored per entity, with the default client id distinct from the user alone', () => {
    expect(image.clientQuota({ user: 'alice', 'client-id': null }, 'producer_byte_rate')).toBe(1000);
    expect(image.clientQuota({ user: 'alice' }, 'producer_byte_rate')).toBe(3000);
    expect(image.clientQuota({ user: null }, 'producer_byte_rate')).toBeUndefined();
    expect(image.scramCredential(alice)).toMatchObject({ iterations: 4096 });
    expect([delta.hasChanged('clientQuotas'), delta.isEmpty]).toEqual([true, false]);
  });

  it('are removed individually, and an entity disappears with its last quota', () => {
    const removed = limits.map(({ type, entity, key }) => ({ type, entity, key }));
    const after = deltaOf(image, [...removed.slice(1), { type: 'RemoveUserScramCredentialRecord', ...alice }]).image;
    expect([...after.clientQuotas()]).toEqual([
      { entity: { user: 'alice', 'client-id': null }, limits: new Map([['producer_byte_rate', 1000]]) },
    ]);
    expect([...after.scramCredentials()]).toEqual([]);
  });

  it('are restored from a snapshot, whose delta reports whether they changed', () => {
    const loaded = (base: MetadataImage) => {
      const snapshot = createSnapshotDelta(base, image.provenance);
      for (const record of imageRecords(image)) snapshot.load(record);
      const after = snapshot.apply();
      return {
        changed: snapshot.hasChanged('clientQuotas') && snapshot.hasChanged('scramCredentials'),
        same: isSameImage(after, image),
      };
    };
    expect(loaded(emptyImage)).toEqual({ changed: true, same: true });
    expect(loaded(image)).toEqual({ changed: false, same: true });
  });
});
