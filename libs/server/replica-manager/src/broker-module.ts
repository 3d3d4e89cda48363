import type { MetadataDelta, MetadataImage } from '@milena/metadata';
import type { PartitionObserver } from './partition/partition-observer';

/**
 * A feature that works on a broker's replicas and metadata, like Kafka's MetadataPublisher. `BrokerServer` has one
 * ordered list of modules: it starts, updates and notifies them in that order.
 */
export interface BrokerModule {
  /** Undefined if the module does not observe the replicas. */
  readonly observer: PartitionObserver | undefined;
  /**
   * If false, `close` is called as soon as the broker stops, in reverse list order, and the replicas stop only when it
   * has resolved. If true, the module sees its replicas close; such modules then close one at a time, in list order.
   */
  readonly closesAfterReplicas: boolean;
  /**
   * Called before the broker has any metadata or replica. `ready` resolves once the broker is registered, unfenced and
   * caught up, and rejects if its start fails. The broker's start waits for a returned promise, and fails with it.
   */
  start(ready: Promise<void>): Promise<void> | void;
  /** Applies a metadata change, after the replicas have. The first delta contains all metadata. */
  apply(delta: MetadataDelta, image: MetadataImage): void;
  /** Stops all work. Also called if the broker never started. The log directories stay open until it has resolved. */
  close(): Promise<void> | void;
}
