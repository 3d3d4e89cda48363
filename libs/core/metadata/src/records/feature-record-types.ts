import { Map } from 'immutable';
import { FeatureLevelRecordSchema } from '@milena/proto/metadata/records';
import { recordMessage } from '../codec/record-message';
import type { PartTable, RecordTypes } from './record-type';
import { sortedBy } from './sorted-by';

/** The finalized level of a feature; level 0 removes it. */
export interface FeatureLevelRecord {
  readonly type: 'FeatureLevelRecord';
  readonly name: string;
  readonly featureLevel: number;
}

export interface FeatureParts {
  features: Map<string, number>;
}

export const FEATURE_RECORD_TYPES: RecordTypes<FeatureLevelRecord, FeatureParts> = {
  FeatureLevelRecord: {
    id: 12,
    message: recordMessage(
      FeatureLevelRecordSchema,
      ({ name, featureLevel }: FeatureLevelRecord) => ({ name, featureLevel }),
      ({ name, featureLevel }) => ({ type: 'FeatureLevelRecord', name, featureLevel }),
    ),
    replay: (draft, { name, featureLevel }) => {
      draft.features = featureLevel === 0 ? draft.features.delete(name) : draft.features.set(name, featureLevel);
    },
  },
};

export const FEATURE_PARTS: PartTable<FeatureParts, FeatureLevelRecord> = {
  features: {
    empty: Map(),
    *snapshot(features) {
      for (const [name, featureLevel] of sortedBy(features, ([key]) => key))
        yield { type: 'FeatureLevelRecord', name, featureLevel };
    },
  },
};
