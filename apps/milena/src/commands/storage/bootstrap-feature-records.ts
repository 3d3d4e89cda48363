import { CommandFailure, keyValues } from '@milena/cli-runtime';
import { encodeMetadataRecord, METADATA_VERSION_FEATURE, SUPPORTED_FEATURES } from '@milena/metadata';

/** The feature of the Raft layer. Its level is stored in a control record, not in a metadata record. */
const KRAFT_VERSION_FEATURE = 'kraft.version';

/** The `metadata.version` level of each supported Kafka release. The other features have their highest levels. */
const METADATA_VERSIONS: ReadonlyMap<string, number> = new Map([['4.4-IV0', 31]]);

/**
 * Encodes the bootstrap FeatureLevelRecords of a new cluster, one per feature. Returns none if neither `--feature` nor
 * `--release-version` is given, so all features start at their highest levels. Throws a CommandFailure for an
 * unsupported feature or level. `kraftVersion` is 0 for a static quorum and 1 for a dynamic one; no other is accepted.
 */
export function bootstrapFeatureRecords(
  features: readonly string[],
  releaseVersion: string | undefined,
  kraftVersion: 0 | 1,
): readonly Buffer[] {
  if (features.length === 0 && releaseVersion === undefined) return [];
  const levels = new Map(SUPPORTED_FEATURES.map(({ name, maxLevel }) => [name, maxLevel]));
  levels.set(KRAFT_VERSION_FEATURE, kraftVersion);
  if (releaseVersion !== undefined) levels.set(METADATA_VERSION_FEATURE, levelOfRelease(releaseVersion));
  for (const { name, value } of keyValues(features, '--feature')) {
    if (name === METADATA_VERSION_FEATURE && releaseVersion !== undefined) {
      throw new CommandFailure(2, `--feature ${name}: cannot be combined with --release-version, which also sets it`);
    }
    levels.set(name, supportedLevel(name, value));
  }
  if (levels.get(KRAFT_VERSION_FEATURE) !== kraftVersion) {
    throw new CommandFailure(
      2,
      `--feature kraft.version=${1 - kraftVersion}: the level of kraft.version is 0 with controller.quorum.voters, and 1 without`,
    );
  }
  return [...levels].map(([name, featureLevel]) =>
    encodeMetadataRecord({ type: 'FeatureLevelRecord', name, featureLevel }),
  );
}

function levelOfRelease(releaseVersion: string): number {
  const level = METADATA_VERSIONS.get(releaseVersion);
  if (level !== undefined) return level;
  const known = [...METADATA_VERSIONS.keys()].join(', ');
  throw new CommandFailure(2, `--release-version ${releaseVersion}: must be one of ${known}`);
}

function supportedLevel(name: string, value: string): number {
  const place = `--feature ${name}=${value}`;
  const feature = SUPPORTED_FEATURES.find((each) => each.name === name);
  if (feature === undefined) {
    const known = SUPPORTED_FEATURES.map((each) => each.name).join(', ');
    throw new CommandFailure(2, `${place}: unknown feature; supported features are ${known}`);
  }
  const { minLevel } = feature;
  const level = /^\d{1,5}$/.test(value) ? Number(value) : -1;
  if (level >= minLevel && level <= feature.maxLevel) return level;
  throw new CommandFailure(
    2,
    `${place}: level ${value} of ${name} is not supported; the supported range is ${minLevel} to ${feature.maxLevel}`,
  );
}
