// The applications of RestoredJobs.java, their topics and their input, and the checks of their results.
import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { startLineProducer } from '../clients/line-producer.ts';
import { createTopic, type Cluster } from '../cluster.ts';
import { streamsClassPath } from '../prerequisites.ts';
import { expect, run, untilSlowly, withDetails } from '../process.ts';
import { MIB } from './tiered-topic.ts';

const RECORDS_PER_TICK = 50;
const TICK_MS = 50;
const PADDING = '.'.repeat(1_000);
const CAUGHT_UP_WITHIN_MS = 90_000;

/**
 * The words that are counted for the input with the key `ROUND.NUMBER`. The first word's count spans recovery points. The
 * second word is used only briefly, so that a surplus from repeated work cannot hide a record that was skipped elsewhere.
 */
function wordsOf(key: string) {
  const [round, number] = key.split('.').map(Number);
  return [`round-${round}`, `tick-${round}.${Math.floor(number! / RECORDS_PER_TICK)}`];
}

/** The input fills a segment every two seconds, so its uploads are ahead of the recovery point. The others never do. */
export async function createJobTopics({ bootstrap }: Cluster) {
  const create = (topic: string, ...configs: string[]) =>
    createTopic(bootstrap, topic, { partitions: 2, configs: ['remote.storage.enable=true', ...configs] });
  await create('input', `segment.bytes=${MIB}`);
  await create('output');
  await create('count-words-repartition', 'retention.ms=-1');
}

/** Writes 1,000 input records per second until the returned function is called. */
export function startInput({ bootstrap }: Cluster, round: number) {
  const args = ['-P', '-b', bootstrap, '-t', 'input', '-K', ':', '-X', 'enable.idempotence=true'];
  const kcat = spawn('kcat', args, { stdio: ['pipe', 'ignore', 'ignore'] });
  kcat.stdin.on('error', () => {}); // kcat exits when all brokers are down
  let number = 0;
  const timer = setInterval(() => {
    const keys = Array.from({ length: RECORDS_PER_TICK }, () => `${round}.${number++}`);
    kcat.stdin.write(keys.map((key) => `${key}:${wordsOf(key).join(' ')} ${PADDING}\n`).join(''));
  }, TICK_MS);
  return () => {
    clearInterval(timer);
    kcat.kill('SIGKILL');
  };
}

/** The keys of the committed records of a topic. */
export async function keysOf({ bootstrap }: Cluster, topic: string) {
  const args = ['-C', '-b', bootstrap, '-t', topic, '-e', '-q', '-f', '%k\n', '-X', 'fetch.wait.max.ms=50'];
  return (await run('kcat', args)).stdout.split('\n').slice(0, -1);
}

/** Polls until `findMissing` returns nothing. What a job has skipped stays missing, however long it runs. */
async function untilNoneMissing(what: string, findMissing: () => Promise<string[]>) {
  let missing: string[] = [];
  await untilSlowly(what, CAUGHT_UP_WITHIN_MS, async () => (missing = await findMissing()).length === 0).catch(
    (error: Error) => Promise.reject(withDetails(error, `${missing.length} are missing: ${missing.slice(0, 10)}`)),
  );
}

/** Starts the JVM of the applications. */
export function startJobs() {
  const java = ['-Xmx512m', '-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC', '-cp', streamsClassPath()];
  const { send, stop } = startLineProducer('jobs', 'java', [...java, join(import.meta.dirname, 'RestoredJobs.java')]);
  async function command(...words: string[]) {
    const line = await send(...words);
    expect(line.startsWith('ok'), `Kafka Streams has failed: ${line}`);
    return line;
  }
  return {
    stop,
    /** Starts the applications as on a new host: their state directory is in that of the cluster. */
    start: ({ bootstrap, data }: Cluster) => command('start', bootstrap, join(data, 'streams')),
    abandon: () => command('abandon'),

    /** Waits until the output has every key of `inputs`. Returns the number of duplicates. */
    async untilCopied(cluster: Cluster, inputs: readonly string[]) {
      let outputs: string[] = [];
      await untilNoneMissing('the output to have every input', async () => {
        await command('counts');
        outputs = await keysOf(cluster, 'output');
        const copied = new Set(outputs);
        return inputs.filter((key) => !copied.has(key));
      });
      return outputs.length - new Set(outputs).size;
    },

    /** Waits until no count is below that of `inputs`. Returns the number of words that are above it. */
    async untilCounted(inputs: readonly string[]) {
      const expected = [...Map.groupBy(inputs.flatMap(wordsOf), (word) => word)];
      const counts = new Map<string, number>();
      const countOf = (word: string) => counts.get(word) ?? 0;
      await untilNoneMissing('every count to reach that of the input', async () => {
        for (const [, word, count] of (await command('counts')).matchAll(/ (\S+)=(\d+)/g))
          counts.set(word!, Number(count));
        const low = expected.filter(([word, { length }]) => countOf(word) < length);
        return low.map(([word, { length }]) => `${word} is at ${countOf(word)} of ${length}`);
      });
      return expected.filter(([word, { length }]) => countOf(word) > length).length;
    },
  };
}

export type Jobs = ReturnType<typeof startJobs>;
