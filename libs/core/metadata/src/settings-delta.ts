import { Map } from 'immutable';
import type { ProducerId } from '@milena/model';
import { configResourceKey, type ConfigResource } from './config-resource';
import { DeletedTopics } from './deleted-topics';
import type { ImageContents } from './metadata-image';
import type { ConfigRecord, FeatureLevelRecord, ProducerIdsRecord } from './metadata-record';
import type { ZkMigration, ZkMigrationStateRecord } from './migration/zk-migration';

type Settings = Pick<ImageContents, 'configs' | 'features' | 'nextProducerId' | 'deletedTopics' | 'zkMigration'>;

/**
 * The part of a metadata delta that holds dynamic configs, feature levels, the next producer id, the names of deleted
 * topics and the migration state.
 */
export class SettingsDelta {
  readonly changedConfigs = new globalThis.Map<string, ConfigResource>();
  featuresChanged = false;
  zkMigrationChanged = false;
  readonly #configs: ImageContents['configs'];
  readonly #features: ImageContents['features'];
  #nextProducerId: ProducerId;
  #deletedTopics: DeletedTopics;
  #zkMigration: ZkMigration;

  constructor({ configs, features, nextProducerId, deletedTopics, zkMigration }: Settings) {
    this.#configs = configs.asMutable();
    this.#features = features.asMutable();
    this.#nextProducerId = nextProducerId;
    this.#deletedTopics = deletedTopics;
    this.#zkMigration = zkMigration;
  }

  apply(): Settings {
    return {
      configs: this.#configs.asImmutable(),
      features: this.#features.asImmutable(),
      nextProducerId: this.#nextProducerId,
      deletedTopics: this.#deletedTopics,
      zkMigration: this.#zkMigration,
    };
  }

  changeConfig({ resourceType, resourceName, name, value }: ConfigRecord): void {
    const resource: ConfigResource = { type: resourceType, name: resourceName };
    const key = configResourceKey(resource);
    const before = this.#configs.get(key)?.entries ?? Map<string, string>();
    const entries = value === undefined ? before.delete(name) : before.set(name, value);
    if (entries.isEmpty()) this.#configs.delete(key);
    else this.#configs.set(key, { resource, entries });
    this.changedConfigs.set(key, resource);
  }

  /** Records the name of a deleted topic, and removes its configuration without reporting it as a config change. */
  removeTopic(name: string): void {
    const key = configResourceKey({ type: 'TOPIC', name });
    this.#configs.delete(key);
    this.changedConfigs.delete(key);
    this.#deletedTopics = this.#deletedTopics.with(name);
  }

  changeFeature({ name, featureLevel }: FeatureLevelRecord): void {
    if (featureLevel === 0) this.#features.delete(name);
    else this.#features.set(name, featureLevel);
    this.featuresChanged = true;
  }

  changeZkMigration({ state, migrationId, wasLoaded }: ZkMigrationStateRecord): void {
    this.#zkMigration = { state, migrationId, ...(wasLoaded === true && { wasLoaded }) };
    this.zkMigrationChanged = true;
    // This record ends the load from ZooKeeper, which has no record of deleted topics.
    if (state === 'MIGRATION') this.forgetDeletedTopics();
  }

  changeProducerIds({ nextProducerId, deletedTopics }: ProducerIdsRecord): void {
    this.#nextProducerId = nextProducerId;
    if (deletedTopics !== undefined) this.#deletedTopics = DeletedTopics.fromFields(deletedTopics);
  }

  /** Records that the producers with the ids allocated so far may have written to deleted topics of any name. */
  forgetDeletedTopics(): void {
    this.#deletedTopics = DeletedTopics.unknownBefore(this.#nextProducerId);
  }
}
