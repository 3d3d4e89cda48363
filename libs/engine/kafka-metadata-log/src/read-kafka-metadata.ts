import type { BrokerRegistration, MetadataRecord } from '@milena/metadata';
import { producerId, success, ZERO_OFFSET, type OffsetAndEpoch, type Result } from '@milena/model';
import type { Disk } from '@milena/platform';
import type { VoterEntry } from '@milena/record-batch';
import { KafkaImage } from './kafka-image';
import { mostComplete, openKafkaLog } from './kafka-log';
import type { KafkaController } from './kafka-nodes';
import { logFailure } from './log-failure';

/** The metadata of a stopped Apache Kafka cluster in KRaft mode. */
export interface KafkaMetadata {
  /** The directory with the most complete log, which was replayed. */
  readonly directory: string;
  readonly end: OffsetAndEpoch;
  /** Topics, partitions, configs, ACLs, quotas, SCRAM credentials and the next producer id. Configs are not validated. */
  readonly records: readonly MetadataRecord[];
  /** Kafka's finalized feature levels above 0. Milena's metadata.version levels have other meanings. */
  readonly features: ReadonlyMap<string, number>;
  readonly brokers: readonly BrokerRegistration[];
  /** Empty before Kafka 3.7. */
  readonly controllers: readonly KafkaController[];
  /** The voters of a dynamic quorum (KIP-853); empty for a static quorum. */
  readonly voters: readonly VoterEntry[];
  /** One sentence for each thing that `records` omits. */
  readonly notCarriedOver: readonly string[];
}

/**
 * Replays the most complete of the given `__cluster_metadata-0` directories, which must include those of all
 * controllers. Writes nothing. Fails with CORRUPT_MESSAGE for corrupt, missing or unknown records, and with
 * KAFKA_STORAGE_ERROR for an I/O error.
 */
export function readKafkaMetadata(disk: Disk, directories: readonly string[]): Result<KafkaMetadata> {
  try {
    const log = mostComplete(directories.map((directory) => openKafkaLog(disk, directory)));
    const image = new KafkaImage(disk, log);
    const records = [...image.topics.records(), ...image.settings.records()];
    if (image.nextProducerId > 0) {
      const nextProducerId = producerId(image.nextProducerId);
      records.push({ type: 'ProducerIdsRecord', brokerId: 0, brokerEpoch: ZERO_OFFSET, nextProducerId });
    }
    return success({
      directory: log.directory,
      end: log.end,
      records,
      features: image.features,
      voters: image.voters,
      brokers: [...image.nodes.brokers.values()].sort((left, right) => left.id - right.id),
      controllers: [...image.nodes.controllers.values()].sort((left, right) => left.id - right.id),
      notCarriedOver: [...image.tokens].map(([id, owner]) => `Delegation token ${id} of ${owner} is not carried over.`),
    });
  } catch (error) {
    return logFailure('read', error);
  }
}

/** Returns the end of one `__cluster_metadata-0` directory without replaying it. Fails like `readKafkaMetadata`. */
export function readKafkaLogEnd(disk: Disk, directory: string): Result<OffsetAndEpoch> {
  try {
    return success(openKafkaLog(disk, directory).end);
  } catch (error) {
    return logFailure('read', error);
  }
}
