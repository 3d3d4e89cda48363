import { decodeMetadataRecord } from '@milena/metadata';
import { bootstrapFeatureRecords } from './bootstrap-feature-records';

const records = (features: readonly string[], release?: string) =>
  bootstrapFeatureRecords(features, release, 1).map((value) => decodeMetadataRecord(value));

describe('the features of a new cluster', () => {
  it('are not written if none is given, so the first controller uses the highest levels', () => {
    expect(records([])).toEqual([]);
  });

  it('are all written if one is given, so the levels do not depend on the version that reads the log', () => {
    const level = { type: 'FeatureLevelRecord', name: 'metadata.version', featureLevel: 27 };
    expect(records(['metadata.version=27'])).toContainEqual(level);
    expect(records([], '4.1')).toContainEqual(level);
    expect(records([], '4.1')).toHaveLength(records(['metadata.version=27']).length);
  });

  it.each([
    ['4.1', 0, 0],
    ['4.2-IV0', 1, 0],
    ['4.2', 1, 1],
    ['4.4-IV0', 2, 1],
  ])('of release %s have share.version %i and streams.version %i, as in Kafka', (release, share, streams) => {
    expect(records([], release)).toEqual(
      expect.arrayContaining([
        { type: 'FeatureLevelRecord', name: 'share.version', featureLevel: share },
        { type: 'FeatureLevelRecord', name: 'streams.version', featureLevel: streams },
      ]),
    );
  });

  it.each([
    [['metadata.version=1'], undefined, /level 1 of metadata\.version is not supported/],
    [['nothing=1'], undefined, /unknown feature; supported features are metadata\.version/],
    [['kraft.version=0'], undefined, /kraft\.version is 0 with controller\.quorum\.voters, and 1 without/],
    [['metadata.version=27'], '4.1', /cannot be combined with --release-version/],
    [[], '2.8', /must be one of .*4\.1/],
    [[], '4.0-IV0', /level 22 of metadata\.version/],
  ])('%p with release %p are rejected', (features, release, problem) => {
    expect(() => records(features, release)).toThrow(problem);
  });
});
