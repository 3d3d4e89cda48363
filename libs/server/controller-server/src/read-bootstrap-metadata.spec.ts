import { encodeMetadataRecord } from '@milena/metadata';
import { readBootstrapMetadata } from './read-bootstrap-metadata';

it('reads the feature levels from the records written by storage format', () => {
  const records = [
    encodeMetadataRecord({ type: 'FeatureLevelRecord', name: 'metadata.version', featureLevel: 31 }),
    encodeMetadataRecord({ type: 'NoOpRecord' }),
  ];
  expect(readBootstrapMetadata(records).chosen).toEqual(new Map([['metadata.version', 31]]));
  expect(readBootstrapMetadata([]).chosen).toBeUndefined();
});
