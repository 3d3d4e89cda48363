import {
  ConfigRecordSchema,
  FeatureLevelRecordSchema,
  NoOpRecordSchema,
  ProducerIdsRecordSchema,
  ZkMigrationStateRecordSchema,
} from '@milena/proto';
import { producerId } from '@milena/model';
import type { ConfigRecord, FeatureLevelRecord, NoOpRecord, ProducerIdsRecord } from '../metadata-record';
import type { ZkMigrationStateRecord } from '../migration/zk-migration';
import { recordMessage, type EmbeddableRecordMessage, type RecordMessage } from './record-message';
import { configResourceTypeOnWire, offsetFromWire, zkMigrationStateOnWire } from './wire-values';

/** Protobuf codec of ConfigRecord. */
export const configMessage: EmbeddableRecordMessage<ConfigRecord, typeof ConfigRecordSchema> = recordMessage(
  ConfigRecordSchema,
  ({ resourceType, resourceName, name, value }: ConfigRecord) => ({
    resourceType: configResourceTypeOnWire.toWire(resourceType),
    resourceName,
    name,
    ...(value === undefined ? {} : { value }),
  }),
  ({ resourceType, resourceName, name, value }) => ({
    type: 'ConfigRecord',
    resourceType: configResourceTypeOnWire.fromWire(resourceType),
    resourceName,
    name,
    ...(value === undefined ? {} : { value }),
  }),
);

/** Protobuf codec of FeatureLevelRecord. */
export const featureLevelMessage: EmbeddableRecordMessage<FeatureLevelRecord, typeof FeatureLevelRecordSchema> =
  recordMessage(
    FeatureLevelRecordSchema,
    ({ name, featureLevel }: FeatureLevelRecord) => ({ name, featureLevel }),
    ({ name, featureLevel }) => ({ type: 'FeatureLevelRecord', name, featureLevel }),
  );

/** Protobuf codec of ProducerIdsRecord. */
export const producerIdsMessage: RecordMessage<ProducerIdsRecord> = recordMessage(
  ProducerIdsRecordSchema,
  ({ brokerId, brokerEpoch, nextProducerId, deletedTopics }: ProducerIdsRecord) => ({
    brokerId,
    brokerEpoch: BigInt(brokerEpoch),
    nextProducerId: BigInt(nextProducerId),
    ...(deletedTopics && {
      deletedTopics: {
        firstProducerId: BigInt(deletedTopics.firstProducerId),
        nameHashes: [...deletedTopics.nameHashes],
      },
    }),
  }),
  ({ brokerId, brokerEpoch, nextProducerId, deletedTopics }) => ({
    type: 'ProducerIdsRecord',
    brokerId,
    brokerEpoch: offsetFromWire(brokerEpoch),
    nextProducerId: producerId(offsetFromWire(nextProducerId)),
    ...(deletedTopics && {
      deletedTopics: {
        firstProducerId: producerId(offsetFromWire(deletedTopics.firstProducerId)),
        nameHashes: deletedTopics.nameHashes,
      },
    }),
  }),
);

/** Protobuf codec of NoOpRecord. */
export const noOpMessage: RecordMessage<NoOpRecord> = recordMessage(
  NoOpRecordSchema,
  ({ fastFencingConsent: consent }: NoOpRecord) =>
    consent === undefined ? {} : { fastFencingConsent: { ...consent, brokerEpoch: BigInt(consent.brokerEpoch) } },
  ({ fastFencingConsent: consent }): NoOpRecord => {
    if (consent === undefined) return { type: 'NoOpRecord' };
    const { brokerId, brokerEpoch, validMs } = consent;
    return { type: 'NoOpRecord', fastFencingConsent: { brokerId, brokerEpoch: offsetFromWire(brokerEpoch), validMs } };
  },
);

/** Protobuf codec of ZkMigrationStateRecord. */
export const zkMigrationStateMessage: RecordMessage<ZkMigrationStateRecord> = recordMessage(
  ZkMigrationStateRecordSchema,
  ({ state, migrationId, wasLoaded = false }: ZkMigrationStateRecord) => ({
    zkMigrationState: zkMigrationStateOnWire.toWire(state),
    migrationId,
    wasLoaded,
  }),
  ({ zkMigrationState, migrationId, wasLoaded }) => ({
    type: 'ZkMigrationStateRecord',
    state: zkMigrationStateOnWire.fromWire(zkMigrationState),
    migrationId,
    ...(wasLoaded && { wasLoaded }),
  }),
);
