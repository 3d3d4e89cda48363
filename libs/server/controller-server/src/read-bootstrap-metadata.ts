import type { BootstrapMetadata } from '@milena/controller';
import { decodeMetadataRecord } from '@milena/metadata';

/** Decodes the feature levels and initial users of a new cluster from the records that `storage format` wrote. */
export function readBootstrapMetadata(values: readonly Buffer[]): Omit<BootstrapMetadata, 'kraftVersion'> {
  const records = values.map((value) => decodeMetadataRecord(value));
  const levels = records.filter((record) => record.type === 'FeatureLevelRecord');
  const chosen =
    levels.length === 0 ? undefined : new Map(levels.map(({ name, featureLevel }) => [name, featureLevel]));
  return { chosen, others: records.filter(({ type }) => type === 'UserScramCredentialRecord') };
}
