import { setTimeout as delay } from 'node:timers/promises';
import type { Endpoint } from '@milena/model';
import type { Consumer } from '@platformatic/kafka';
import { isTransientClientError } from './record-client-failure';

const RECONNECT_DELAY_MS = 500;

/** Options of `withReconnects`. */
export interface ReconnectOptions {
  /** Creates a consumer. `knownBrokers` are the brokers that the previous consumer found; empty for the first one. */
  readonly createConsumer: (knownBrokers: readonly Endpoint[]) => Consumer;
  /** Called with the client's error before each reconnect. */
  readonly onReconnect: (error: unknown) => void;
  readonly signal: AbortSignal;
}

/**
 * Runs `consume`, and runs it again with a new consumer after each transient error. @platformatic/kafka does not
 * recover by itself if the partitions of one Fetch request move to different leaders.
 *
 * Throws the client's error if it is not transient, or if no broker is reachable.
 */
export async function withReconnects(
  { createConsumer, onReconnect, signal }: ReconnectOptions,
  consume: (consumer: Consumer) => Promise<void>,
): Promise<void> {
  let knownBrokers: readonly Endpoint[] = [];
  while (!signal.aborted) {
    const consumer = createConsumer(knownBrokers);
    let isConnected = false;
    try {
      const { brokers } = await consumer.metadata({ topics: [] });
      knownBrokers = [...brokers.values()].map(({ host, port }) => ({ host, port }));
      isConnected = true;
      return await consume(consumer);
    } catch (error) {
      if (!isConnected || signal.aborted || !isTransientClientError(error)) throw error;
      onReconnect(error);
    } finally {
      await consumer.close(true).catch(() => undefined);
    }
    await delay(RECONNECT_DELAY_MS);
  }
}
