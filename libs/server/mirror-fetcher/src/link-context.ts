import type { BrokerConnection } from '@milena/kafka-client';
import type { MirrorLink } from '@milena/metadata';
import type { Endpoint, Failure, Result } from '@milena/model';
import type { FetcherContext } from './fetcher-context';
import type { MirroredPartition } from './mirrored-partition';

/** What the work with one source broker needs of its link. */
export interface LinkContext {
  readonly context: FetcherContext;
  readonly link: MirrorLink;
  /** The size limit of the next Fetch response, from the link's memory and rate limits. */
  readonly responseBytesMax: number;
  /** Calls `work` with a connection to a source broker. Lookups have their own, because they may take long. */
  withBroker<T>(
    endpoint: Endpoint,
    lane: 'mirror-fetch' | 'mirror-offsets',
    work: (connection: BrokerConnection) => Promise<Result<T>>,
  ): Promise<Result<T>>;
  /** Records the error, and looks up the partition's source leader again after a backoff. */
  fail(mirrored: MirroredPartition, error: Failure): void;
  /** Counts fetched bytes. Resolves when the rate limit and the source's quota allow the next fetch. */
  throttle(bytes: number, sourceThrottleMs: number): Promise<void>;
  /** Resolves to true after the delay, or to false when the link's fetcher closes. */
  sleep(delayMs: number): Promise<boolean>;
}
