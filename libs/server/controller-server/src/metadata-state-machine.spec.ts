import { encodeMetadataRecord, METADATA_VERSION_FEATURE, type MetadataRecord } from '@milena/metadata';
import { offset, timestampMs } from '@milena/model';
import { imageOfSnapshot, metadataStateMachine } from './metadata-state-machine';

const SUPPORTED = [{ name: METADATA_VERSION_FEATURE, minLevel: 31, maxLevel: 31 }];
const level = (featureLevel: number): MetadataRecord => {
  return { type: 'FeatureLevelRecord', name: METADATA_VERSION_FEATURE, featureLevel };
};

function replay(record: MetadataRecord) {
  const { initial, replay: replayed } = metadataStateMachine(SUPPORTED);
  return replayed(initial, { records: [record], baseOffset: offset(0), epoch: 1 });
}

function load(record: MetadataRecord) {
  const batches = () => [{ records: [Buffer.from(encodeMetadataRecord(record))] }];
  const steps = imageOfSnapshot({ id: { offset: offset(1), epoch: 1 }, timestamp: timestampMs(0), batches }, SUPPORTED);
  for (;;) {
    const step = steps.next();
    if (step.done === true) return step.value;
  }
}

describe.each([
  ['a record', replay],
  ['a snapshot', load],
])('a controller that reads a feature level from %s', (_, meet) => {
  it('accepts a supported level', () => {
    expect(meet(level(31)).featureLevel(METADATA_VERSION_FEATURE)).toBe(31);
  });

  it('accepts a lower level, which a later record may raise', () => {
    expect(meet(level(27)).featureLevel(METADATA_VERSION_FEATURE)).toBe(27);
  });

  it('fails with an explanation at a level that only newer versions support', () => {
    expect(() => meet(level(32))).toThrow(
      'the cluster is at level 32 of metadata.version, and this controller supports levels 31 to 31 only',
    );
  });
});
