import { decodeMetadataRecord } from '@milena/metadata';
import { bootstrapFeatureRecords } from './bootstrap-feature-records';

const records = (features: readonly string[], release?: string) =>
  bootstrapFeatureRecords(features, release, 1).map((value) => decodeMetadataRecord(value));

describe('the features of a new cluster', () => {
  it('are not written if none is given, so the first controller uses the highest levels', () => {
    expect(records([])).toEqual([]);
  });

  it('are all written if one is given, so the levels do not depend on the version that reads the log', () => {
    const level = { type: 'FeatureLevelRecord', name: 'metadata.version', featureLevel: 31 };
    expect(records(['metadata.version=31'])).toContainEqual(level);
    expect(records([], '4.4-IV0')).toContainEqual(level);
    expect(records([], '4.4-IV0')).toHaveLength(records(['metadata.version=31']).length);
  });

  it.each([
    [['metadata.version=30'], undefined, /level 30 of metadata\.version is not supported/],
    [['nothing=1'], undefined, /unknown feature; supported features are metadata\.version/],
    [['kraft.version=0'], undefined, /kraft\.version is 0 with controller\.quorum\.voters, and 1 without/],
    [['metadata.version=31'], '4.4-IV0', /cannot be combined with --release-version/],
    [[], '4.3', /must be one of 4\.4-IV0/],
  ])('%p with release %p are rejected', (features, release, problem) => {
    expect(() => records(features, release)).toThrow(problem);
  });
});
