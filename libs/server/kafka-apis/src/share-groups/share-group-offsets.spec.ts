import { alterShareGroupOffsets, deleteShareGroupOffsets } from '@milena/kafka-protocol';
import { errorCode } from '@milena/model';
import { FakeBroker } from '../testing/fake-broker';

const REQUEST = { groupId: '', topics: [] };
const REJECTED = { errorCode: errorCode('INVALID_GROUP_ID'), responses: [] };

function withShareGroups(): FakeBroker {
  const fake = new FakeBroker();
  fake.commit([{ type: 'FeatureLevelRecord', name: 'share.version', featureLevel: 1 }]);
  return fake;
}

describe('the empty group id', () => {
  it('is invalid in AlterShareGroupOffsets', async () => {
    expect(await withShareGroups().call(alterShareGroupOffsets, 0, REQUEST)).toMatchObject(REJECTED);
  });

  it('is invalid in DeleteShareGroupOffsets', async () => {
    expect(await withShareGroups().call(deleteShareGroupOffsets, 0, REQUEST)).toMatchObject(REJECTED);
  });
});
