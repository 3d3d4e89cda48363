import { encodeMetadataRecord } from '@milena/metadata';
import { firstLevels } from './first-levels';

it('reads the feature levels from the records written by storage format', () => {
  const records = [
    encodeMetadataRecord({ type: 'FeatureLevelRecord', name: 'metadata.version', featureLevel: 27 }),
    encodeMetadataRecord({ type: 'NoOpRecord' }),
  ];
  expect(firstLevels(records).chosen).toEqual(new Map([['metadata.version', 27]]));
  expect(firstLevels([]).chosen).toBeUndefined();
});
