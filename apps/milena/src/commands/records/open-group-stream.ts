import type { Consumer } from '@platformatic/kafka';

type ConsumeOptions = Parameters<Consumer['consume']>[0];

/** The records of a group member's partitions, as a readable stream. */
export type GroupStream = Awaited<ReturnType<Consumer['consume']>>;

/**
 * Joins the consumer's group and returns the stream of its records. Iterating the stream throws if a fetch fails, or if
 * the consumer fails to rejoin the group after a heartbeat. The caller must iterate at once.
 */
export async function openGroupStream(consumer: Consumer, options: ConsumeOptions): Promise<GroupStream> {
  const stream = await consumer.consume(options);
  // The client reports a failed rejoin only as an `error` event. Unhandled, it ends the process.
  consumer.on('error', (error) => stream.destroy(error));
  return stream;
}
