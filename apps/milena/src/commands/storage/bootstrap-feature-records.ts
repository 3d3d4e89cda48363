import { CommandFailure, keyValues } from '@milena/cli-runtime';
import {
  encodeMetadataRecord,
  METADATA_VERSION_FEATURE,
  SHARE_VERSION_FEATURE,
  STREAMS_VERSION_FEATURE,
  SUPPORTED_FEATURES,
} from '@milena/metadata';

/** The feature of the Raft layer. Its level is stored in a control record, not in a metadata record. */
const KRAFT_VERSION_FEATURE = 'kraft.version';

/** The `metadata.version` level of each Kafka release. A release without an `-IV` suffix means its highest level. */
const METADATA_VERSIONS: ReadonlyMap<string, number> = new Map([
  ['4.0-IV0', 22],
  ['4.0-IV1', 23],
  ['4.0-IV2', 24],
  ['4.0-IV3', 25],
  ['4.0', 25],
  ['4.1-IV0', 26],
  ['4.1-IV1', 27],
  ['4.1', 27],
  ['4.2-IV0', 28],
  ['4.2-IV1', 29],
  ['4.2', 29],
  ['4.3-IV0', 30],
  ['4.3', 30],
  ['4.4-IV0', 31],
]);

/**
 * The `metadata.version` from which Kafka enables level 1, 2 and so on of a feature in a new cluster. The other features
 * have their highest level in every supported release.
 */
const ENABLED_SINCE: ReadonlyMap<string, readonly number[]> = new Map([
  [SHARE_VERSION_FEATURE, [28, 31]],
  [STREAMS_VERSION_FEATURE, [29]],
]);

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
  if (releaseVersion !== undefined) {
    const release = levelOfRelease(releaseVersion);
    levels.set(METADATA_VERSION_FEATURE, release);
    for (const [name, since] of ENABLED_SINCE) levels.set(name, since.filter((each) => each <= release).length);
  }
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
  if (level !== undefined)
    return supportedLevel(METADATA_VERSION_FEATURE, `${level}`, `--release-version ${releaseVersion}`);
  const known = [...METADATA_VERSIONS].filter(([, each]) => isSupported(METADATA_VERSION_FEATURE, each));
  throw new CommandFailure(
    2,
    `--release-version ${releaseVersion}: must be one of ${known.map(([name]) => name).join(', ')}`,
  );
}

function supportedLevel(name: string, value: string, place = `--feature ${name}=${value}`): number {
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

function isSupported(name: string, level: number): boolean {
  return SUPPORTED_FEATURES.some((each) => each.name === name && level >= each.minLevel && level <= each.maxLevel);
}
