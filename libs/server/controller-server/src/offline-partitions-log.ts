import { awaitedBrokers, isActiveBroker, UNCLEAN_ELECTION_HINT, type MetadataImage } from '@milena/metadata';
import { NO_NODE, topicPartitionName } from '@milena/model';
import type { Logger } from '@milena/platform';

const NAMES_MAX = 10;

/** Warns of partitions that stay offline although a replica is active, because that replica may lack acknowledged records. */
export class OfflinePartitionsLog {
  #lastLogged = '';

  /** Logs the partitions, the brokers they wait for and the override, unless they are the same as at the last call. */
  update(logger: Logger, image: MetadataImage): void {
    const awaited = new Set<number>();
    const partitions: string[] = [];
    let count = 0;
    for (const { topic, partition, state } of image.hostedPartitions(NO_NODE, 'leader')) {
      if (!state.replicas.some((id) => isActiveBroker(image.broker(id)))) continue;
      for (const id of awaitedBrokers(image, state)) awaited.add(id);
      if (++count <= NAMES_MAX) partitions.push(topicPartitionName({ topic: topic.name, partition }));
    }
    const facts = { count, awaitedBrokers: [...awaited].sort((left, right) => left - right), partitions };
    const summary = JSON.stringify(facts);
    if (count > 0 && summary !== this.#lastLogged) {
      logger.warn('offline partitions are waiting for a replica that has every acknowledged record', {
        ...facts,
        override: UNCLEAN_ELECTION_HINT,
      });
    }
    this.#lastLogged = summary;
  }
}
