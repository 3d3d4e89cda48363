import {
  METADATA_VERSION_FEATURE,
  METADATA_VERSION_MIN,
  type MetadataImage,
  type MetadataRecord,
} from '@milena/metadata';
import type { Uuid } from '@milena/model';
import type { ControllerDefaults } from '../controller-defaults';
import { minIsrRecords } from './elr-safety';
import { ELR_FEATURE, KRAFT_VERSION_FEATURE } from './feature-names';

/** The feature levels and other metadata that a new cluster is bootstrapped with. */
export interface BootstrapMetadata {
  /** The feature levels chosen by `storage format`; undefined means the highest supported levels. */
  readonly chosen: ReadonlyMap<string, number> | undefined;
  /** The kraft.version of the metadata quorum. It overrides any chosen level. */
  readonly kraftVersion: number;
  /** Other bootstrap records written by `storage format`: the credentials of the initial users. */
  readonly others?: readonly MetadataRecord[];
  /**
   * Set if the quorum is created for a migration from ZooKeeper (KIP-866). `chosen` and `others` are then ignored: the
   * cluster keeps its users, and the features that ZooKeeper mode lacks stay off.
   */
  readonly migrationId?: Uuid;
}

/**
 * The records that the first active controller of a cluster writes first: the feature levels and the records that those
 * require, inside a metadata transaction (KIP-868). Empty once the cluster is bootstrapped, so this can
 * be called on every activation.
 */
export function bootstrapRecords(
  image: MetadataImage,
  defaults: Pick<ControllerDefaults, 'minInsyncReplicas' | 'supportedFeatures'>,
  metadata: BootstrapMetadata,
): readonly MetadataRecord[] {
  if (image.featureLevel(METADATA_VERSION_FEATURE) > 0) return [];
  const { chosen, kraftVersion, others = [] } = { ...metadata, ...migrationOverrides(metadata) };
  const highest = defaults.supportedFeatures.map(({ name, maxLevel }) => [name, maxLevel] as const);
  const levels = new Map([...(chosen ?? highest), [KRAFT_VERSION_FEATURE, kraftVersion]]);
  // An early build may have formatted the directory.
  if ((levels.get(METADATA_VERSION_FEATURE) ?? Infinity) < METADATA_VERSION_MIN)
    levels.set(METADATA_VERSION_FEATURE, METADATA_VERSION_MIN);
  return [
    { type: 'BeginTransactionRecord', name: 'bootstrap' },
    ...[...levels]
      .filter(([, level]) => level > 0)
      .map(([name, featureLevel]) => ({ type: 'FeatureLevelRecord' as const, name, featureLevel })),
    ...((levels.get(ELR_FEATURE) ?? 0) > 0 ? minIsrRecords(image, defaults) : []),
    ...others,
    { type: 'EndTransactionRecord' },
  ];
}

function migrationOverrides({ migrationId }: BootstrapMetadata): Partial<BootstrapMetadata> {
  if (migrationId === undefined) return {};
  return {
    chosen: new Map([[METADATA_VERSION_FEATURE, METADATA_VERSION_MIN]]),
    others: [{ type: 'ZkMigrationStateRecord', state: 'PRE_MIGRATION', migrationId }],
  };
}

/**
 * The record that raises the metadata.version of an early cluster to the lowest one that this version runs at. Those
 * levels only added record types, so the log needs no other change.
 */
export function metadataVersionRecords(image: MetadataImage): readonly MetadataRecord[] {
  const level = image.featureLevel(METADATA_VERSION_FEATURE);
  if (level === 0 || level >= METADATA_VERSION_MIN) return [];
  return [{ type: 'FeatureLevelRecord', name: METADATA_VERSION_FEATURE, featureLevel: METADATA_VERSION_MIN }];
}

/** The record that aborts a metadata transaction left open by a previous controller, if there is one (KIP-868). */
export function abortRecords(image: MetadataImage): readonly MetadataRecord[] {
  return image.openTransaction === undefined
    ? []
    : [{ type: 'AbortTransactionRecord', reason: 'the controller that began it no longer leads' }];
}
