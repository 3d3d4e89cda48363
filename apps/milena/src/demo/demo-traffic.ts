import { once } from 'node:events';
import { setTimeout as delay } from 'node:timers/promises';
import { createKafkaClient } from '@milena/cli-runtime/kafka';
import {
  consumeInGroup,
  Fetcher,
  LOG_ENDS,
  Producer,
  readRecords,
  type Assignment,
  type KafkaClient,
} from '@milena/kafka-client';
import { success, type Result, type TopicPartition } from '@milena/model';
import { silentLogger } from '@milena/platform';
import { partitionOfKey } from '@milena/record-batch';
import { runService } from '@milena/telemetry';
import { DEMO_GROUPS, DEMO_TOPICS, type DemoGroup, type DemoTopic } from './demo-plan';
import { createDemoTopics } from './demo-topics';

const CLIENT_ID = 'milena-demo';
/** Delay before a failed client is restarted. */
const RESTART_DELAY_MS = 2_000;
const STOP_WITHIN_MS = 4_000;
/** A slow group takes turns between its partitions after a few records. */
const PARTITION_BYTES_MAX = 1_024;
const SESSION_TIMEOUT_MS = 10_000;

/** Produces to and consumes from the demo topics until this process is stopped or its parent exits. */
export function runDemoTraffic(bootstrapServer: string): void {
  const stopped = new AbortController();
  const { signal } = stopped;
  let clients: Promise<unknown> = Promise.resolve();
  const service = {
    async start() {
      await createDemoTopics(bootstrapServer);
      const run = restartAfterFailures.bind(undefined, bootstrapServer, signal);
      clients = Promise.all([
        ...DEMO_TOPICS.map((topic) => run(topic.name, (client) => write(topic, client, signal))),
        ...DEMO_GROUPS.map((group) => run(group.groupId, (client) => read(group, client, signal))),
      ]);
    },
    async stop() {
      stopped.abort();
      await clients;
    },
    isReady: () => !signal.aborted,
  };
  runService(() => service, { name: 'milena demo', logger: silentLogger, stallTimeoutMs: STOP_WITHIN_MS });
}

/** Restarts a client after every failure, because users stop brokers to see how the cluster reacts. */
async function restartAfterFailures(
  bootstrapServer: string,
  signal: AbortSignal,
  name: string,
  run: (client: KafkaClient) => Promise<Result<void>>,
): Promise<void> {
  while (!signal.aborted) {
    const client = createKafkaClient({ bootstrapServer }, { clientId: CLIENT_ID });
    const outcome = await run(client).finally(() => client.close());
    if (outcome.ok || signal.aborted) return;
    process.stderr.write(`milena demo: ${name}: ${outcome.error.code}: ${outcome.error.message}\n`);
    await pause(RESTART_DELAY_MS, signal);
  }
}

async function write(topic: DemoTopic, client: KafkaClient, signal: AbortSignal): Promise<Result<void>> {
  signal.addEventListener('abort', () => client.close(), { signal: client.closed });
  const producer = new Producer(client, { acks: -1, compression: 'none' });
  const headers = [{ key: 'source', value: Buffer.from(CLIENT_ID) }];
  for (let number = 1; !signal.aborted; number += 1) {
    const generated = topic.record(number);
    const record = { key: Buffer.from(generated.key), value: Buffer.from(JSON.stringify(generated.value)), headers };
    const partition = { topic: topic.name, partition: partitionOfKey(record.key, topic.partitions) };
    const [sent] = await Promise.all([
      producer.send(partition, [record]),
      pause(1_000 / topic.recordsPerSecond, signal),
    ]);
    if (!sent.ok) return sent;
  }
  return success(undefined);
}

function read({ groupId, topic, workMs }: DemoGroup, client: KafkaClient, signal: AbortSignal): Promise<Result<void>> {
  const options = { groupId, topics: [topic], sessionTimeoutMs: SESSION_TIMEOUT_MS, signal };
  return consumeInGroup(client, options, (assignment) => processRecords(assignment, client, workMs));
}

/** Processes the records of the assigned partitions, one record at a time, until a partition fails. */
function processRecords({ partitions, signal, advance }: Assignment, client: KafkaClient, workMs: number) {
  const fetcher = new Fetcher(client, { isolation: 'read_committed', partitionBytesMax: PARTITION_BYTES_MAX, signal });
  let work = Promise.resolve();
  const readFrom = async (partition: TopicPartition, committed: number | undefined): Promise<Result<void>> => {
    const from = committed === undefined ? await fetcher.listOffset(partition, LOG_ENDS.start) : success(committed);
    if (!from.ok) return from;
    const read = await readRecords(fetcher, { ...partition, from: from.value, until: Infinity }, async (records) => {
      for (const { offset } of records) {
        await (work = work.then(() => pause(workMs, signal)));
        if (signal.aborted) return;
        advance(partition, offset + 1);
      }
    });
    // Retention overtakes the slow group.
    return !read.ok && read.error.code === 'OFFSET_OUT_OF_RANGE' ? readFrom(partition, undefined) : read;
  };
  const revoked = once(signal, 'abort').then(() => success(undefined));
  return Promise.race([revoked, ...partitions.map((partition) => readFrom(partition, partition.committed))]);
}

function pause(delayMs: number, signal: AbortSignal): Promise<void> {
  return delay(delayMs, undefined, { signal }).catch(() => undefined);
}
