import type { FirstLevels } from '@milena/controller';
import { decodeMetadataRecord } from '@milena/metadata';

/**
 * The feature levels and users that `storage format` chose for a new cluster, out of the record values it left beside the first voters.
 */
export function firstLevels(values: readonly Buffer[]): Omit<FirstLevels, 'kraftVersion'> {
  const records = values.map((value) => decodeMetadataRecord(value));
  const levels = records.filter((record) => record.type === 'FeatureLevelRecord');
  const chosen =
    levels.length === 0 ? undefined : new Map(levels.map(({ name, featureLevel }) => [name, featureLevel]));
  return { chosen, others: records.filter(({ type }) => type === 'UserScramCredentialRecord') };
}
