import {
  METADATA_VERSION_FEATURE,
  MIRROR_FEATURE,
  REMOTE_STORAGE_FEATURE,
  type MetadataImage,
  type MetadataRecord,
} from '@milena/metadata';
import { failure, NO_OFFSET, success, type Failure, type Offset, type Result } from '@milena/model';
import type { ControllerDefaults } from '../controller-defaults';
import { decide, type Decision } from '../decision';
import { minIsrRecords } from './elr-safety';
import { supportInCluster, featureSupportError } from './feature-levels';
import { ACL_FEATURE, ELR_FEATURE, KRAFT_VERSION_FEATURE, ZNODES_FEATURE } from './feature-names';

/**
 * The allowed direction of a feature update. A SAFE_DOWNGRADE is rejected if it would lose metadata; an
 * UNSAFE_DOWNGRADE is not (KIP-584, KIP-778).
 */
export type FeatureUpgradeType = 'UPGRADE' | 'SAFE_DOWNGRADE' | 'UNSAFE_DOWNGRADE';

/** The requested level of one feature. */
export interface FeatureUpdate {
  readonly name: string;
  /** 0 turns the feature off. */
  readonly level: number;
  readonly upgradeType: FeatureUpgradeType;
}

/** UpdateFeatures request. The updates are applied atomically, as in version 2 of the API. */
export interface UpdateFeaturesRequest {
  readonly principal: string;
  readonly updates: readonly FeatureUpdate[];
  readonly validateOnly: boolean;
  readonly timeoutMs: number;
}

/** UpdateFeatures response. */
export interface UpdateFeaturesResponse {
  readonly result: Result<null>;
  /** Offset of the last metadata record written for the request; NO_OFFSET if none was written. */
  readonly metadataOffset: Offset;
}

/** The inputs of `updateFeatures` other than the image and the request. */
export interface UpdateFeaturesContext {
  readonly defaults: ControllerDefaults;
  /** Voters of the metadata quorum. */
  readonly voterIds: readonly number[];
}

/**
 * Changes finalized feature levels. A level is rejected unless every broker and controller supports it. Nodes write no
 * records of a level before it is finalized, so a rolling upgrade can be rolled back until then (KIP-584, KIP-1022). A
 * voter that has not registered may run an older version, so it blocks the update. For kraft.version, the quorum
 * itself is upgraded before its copy in the metadata.
 */
export function updateFeatures(
  image: MetadataImage,
  { updates, validateOnly }: UpdateFeaturesRequest,
  context: UpdateFeaturesContext,
): Decision<UpdateFeaturesResponse> {
  const rejection =
    duplicateFeatureError(updates) ??
    updates.map((update) => featureUpdateError(image, update, context)).find(isFailure);
  if (rejection !== undefined)
    return decide([], { result: { ok: false, error: rejection }, metadataOffset: NO_OFFSET });
  const records = validateOnly ? [] : updates.flatMap((update) => recordsOf(image, update, context.defaults));
  return {
    records,
    respond: (appended) => ({ result: success(null), metadataOffset: appended?.lastOffset ?? NO_OFFSET }),
  };
}

function recordsOf(
  image: MetadataImage,
  { name, level }: FeatureUpdate,
  defaults: ControllerDefaults,
): readonly MetadataRecord[] {
  if (image.featureLevel(name) === level) return [];
  const change: MetadataRecord = { type: 'FeatureLevelRecord', name, featureLevel: level };
  if (name !== ELR_FEATURE) return [change];
  return level > 0 ? [change, ...minIsrRecords(image, defaults)] : [{ type: 'ClearElrRecord' }, change];
}

function duplicateFeatureError(updates: readonly FeatureUpdate[]): Failure | undefined {
  const names = new Set(updates.map(({ name }) => name));
  return names.size < updates.length ? failure('INVALID_REQUEST', 'duplicate feature in the request').error : undefined;
}

function featureUpdateError(
  image: MetadataImage,
  update: FeatureUpdate,
  { defaults, voterIds }: UpdateFeaturesContext,
): Failure | undefined {
  const { name, level } = update;
  const { supportedFeatures } = defaults;
  const reject = (reason: string): Failure =>
    failure('INVALID_UPDATE_VERSION', `feature ${name} cannot be set to level ${level}: ${reason}`).error;
  if (!supportedFeatures.some((feature) => feature.name === name)) return reject('there is no such feature');
  if (level < 0) return reject('the level must not be negative');
  if (level === image.featureLevel(name)) return undefined;
  if (image.zkMigration.state === 'MIGRATION') return reject('the migration from ZooKeeper must be finalized first');
  const unsupported = supportInCluster(image, supportedFeatures)
    .map((support) => featureSupportError(support, name, level))
    .find((reason) => reason !== undefined);
  const reason = unsupported ?? unregisteredVoterError(image, update, voterIds) ?? directionError(image, update);
  return reason === undefined ? undefined : reject(reason);
}

function unregisteredVoterError(
  image: MetadataImage,
  { level }: FeatureUpdate,
  voterIds: readonly number[],
): string | undefined {
  if (level === 0) return undefined;
  const registered = new Set(image.controllers().map(({ id }) => id));
  const silent = voterIds.find((id) => !registered.has(id));
  return silent === undefined ? undefined : `controller ${silent} has not registered its supported features yet`;
}

function directionError(image: MetadataImage, { name, level, upgradeType }: FeatureUpdate): string | undefined {
  const current = image.featureLevel(name);
  if (level > current)
    return upgradeType === 'UPGRADE' ? undefined : `a downgrade was requested, but the current level is ${current}`;
  if (upgradeType === 'UPGRADE') return `the current level is ${current}, and no downgrade was requested`;
  if (name === KRAFT_VERSION_FEATURE) return 'a dynamic quorum cannot be downgraded to a static quorum';
  if ([METADATA_VERSION_FEATURE, ZNODES_FEATURE, ACL_FEATURE, REMOTE_STORAGE_FEATURE, MIRROR_FEATURE].includes(name))
    return 'metadata may have been written that older versions cannot read';
  if (name === ELR_FEATURE && upgradeType === 'SAFE_DOWNGRADE') return emptyIsrError(image);
  return undefined;
}

/**
 * The reason why ELR cannot be disabled safely: without ELR, a partition with an empty ISR can never elect a leader.
 */
function emptyIsrError(image: MetadataImage): string | undefined {
  for (const topic of image.topics()) {
    let index = 0;
    for (const { isr } of topic.partitions()) {
      if (isr.length === 0)
        return `partition ${topic.name}-${index} has an empty ISR and could never elect a leader again`;
      index++;
    }
  }
  return undefined;
}

function isFailure(rejection: Failure | undefined): rejection is Failure {
  return rejection !== undefined;
}
