// Watches the committed offsets of groups from outside, by kafkajs' admin client, and remembers any that went backwards.
import kafkajs from 'kafkajs';
import { setTimeout as delay } from 'node:timers/promises';
import { until, withDetails } from '../process.ts';
import { kafkajsSecurity } from '../secured/client-security.ts';

const { Kafka, logLevel } = kafkajs;
const pollMs = 200;

export type CommittedOffsets = ReturnType<typeof watchCommitted>;

/** Starts polling the committed offsets of `group` for `topic`. Failed requests are retried. */
export function watchCommitted({ bootstrap, topic, group }: { bootstrap: string; topic: string; group: string }) {
  const kafka = new Kafka({
    ...kafkajsSecurity(),
    clientId: 'watcher',
    brokers: bootstrap.split(','),
    logLevel: logLevel.NOTHING,
    retry: { initialRetryTime: 50, maxRetryTime: 200, retries: 3 }, // its first request finds no broker without a retry
    requestTimeout: 3_000,
  });
  const latest = new Map<number, number>();
  const backwards: { partition: number; from: number; to: number }[] = [];
  let responses = 0;
  let isStopped = false;
  let problem: Error | undefined;

  async function poll() {
    const admin = kafka.admin();
    try {
      await admin.connect();
      while (!isStopped) {
        const { partitions } = (await admin.fetchOffsets({ groupId: group, topics: [topic] }))[0]!;
        responses += 1;
        for (const { partition, offset } of partitions) remember(partition, Number(offset));
        await delay(pollMs);
      }
    } finally {
      await admin.disconnect().catch(() => {});
    }
  }

  function remember(partition: number, offset: number) {
    const before = latest.get(partition) ?? -1;
    if (offset < before) backwards.push({ partition, from: before, to: offset });
    latest.set(partition, offset);
  }

  const watching = (async () => {
    while (!isStopped) await poll().catch((error: Error) => ((problem = error), delay(pollMs)));
  })();

  return {
    /** `{ partition, from, to }` for every offset that was lower than in the previous response. */
    backwards,
    /** The offset of each partition of which one was ever seen. */
    now: () => new Map([...latest].filter(([, offset]) => offset >= 0)),
    /** Waits for a response to a request that was sent after this call. */
    async fresh() {
      const awaited = responses + 2;
      await until(`committed offsets of ${group}`, 30_000, () => responses >= awaited).catch((error: Error) => {
        throw withDetails(error, `latest problem: ${problem?.message}`);
      });
      return this.now();
    },
    /** The current state, for failure messages. */
    describe: () => `${responses} responses; latest problem: ${problem?.message}`,
    async stop() {
      isStopped = true;
      await watching;
    },
  };
}
