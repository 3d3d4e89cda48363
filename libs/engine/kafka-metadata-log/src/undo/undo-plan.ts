import type { MetadataImage, MetadataRecord } from '@milena/metadata';
import type { KafkaLevel } from './kafka-support';

/** The metadata of both systems at the time of an undo. */
export interface UndoSources {
  readonly milena: MetadataImage;
  /** Kafka's metadata as it is stored now, which includes the writes of an interrupted undo. */
  readonly kafka: MetadataImage;
  readonly kafkaLevel: KafkaLevel;
  /** The metadata as it was adopted. */
  readonly adopted: MetadataImage;
  /** The brokers whose log directories go back to Kafka. */
  readonly brokerIds: readonly number[];
}

/** What `milena adopt --undo` writes to Kafka's metadata, and what it cannot write. */
export interface UndoPlan {
  /** The records that bring Kafka's metadata up to date, in replay order. */
  readonly records: readonly MetadataRecord[];
  /** Sentences that name the metadata changes that do not go back. */
  readonly lost: readonly string[];
  /** Sentences that say why Kafka could lose records or grant access. The undo must not run unless this is empty. */
  readonly blockers: readonly string[];
}
