import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { performance } from 'node:perf_hooks';
import kafkajs from 'kafkajs';
import { startApacheKafka } from '../conformance/harness/apache-kafka.mjs';
import { produceLines } from '../conformance/harness/clients/kcat.mjs';
import { startCluster } from '../conformance/harness/cluster.mjs';
import { unmet } from '../conformance/harness/prerequisites.mjs';
import { capture, until } from '../conformance/harness/process.mjs';

export const title = 'a table of a million keys that was written twenty times is compacted by one broker';

const topic = 'table';
const keys = 1_000_000;
const rounds = 20;
const settings = { 'log.segment.bytes': `${32 * 1024 * 1024}`, 'log.cleaner.backoff.ms': '100' };
const processorTicksPerSecond = 100;

/** Writes the table in batches of some hundred records, with pauses for the pipe to empty. */
async function writeTable(stdin) {
  for (let round = 1; round <= rounds; round += 1) {
    for (let key = 0; key < keys;) {
      let lines = '';
      for (const end = Math.min(keys, key + 1000); key < end; key += 1)
        lines += `${key}:${`${round}`.padEnd(80, '.')}\n`;
      if (!stdin.write(lines)) await new Promise((resolve) => stdin.once('drain', resolve));
    }
  }
  stdin.end();
}

/** CPU seconds and resident MiB of a process. */
function used(pid) {
  const fields = readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ')[1].split(' ');
  const residentKib = Number(capture(/VmRSS:\s+(\d+)/, readFileSync(`/proc/${pid}/status`, 'utf8')));
  return { seconds: (Number(fields[11]) + Number(fields[12])) / processorTicksPerSecond, mib: residentKib / 1024 };
}

/** The offset up to which the topic is compacted, according to the cleaner's checkpoint. */
function compactedUpTo(data) {
  try {
    const lines = readFileSync(join(data, 'cleaner-offset-checkpoint'), 'utf8').split('\n');
    return Number(lines.find((line) => line.startsWith(`${topic} `))?.split(' ')[2] ?? 0);
  } catch {
    return 0;
  }
}

/** Fills an uncompacted topic, enables compaction and measures until the cleaner has finished. */
async function measure({ bootstrap, data, pid }) {
  const kafka = new kafkajs.Kafka({ brokers: [bootstrap], logLevel: kafkajs.logLevel.NOTHING });
  const admin = kafka.admin();
  await admin.connect();
  await admin.createTopics({ topics: [{ topic, numPartitions: 1, replicationFactor: 1 }], waitForLeaders: true });
  await produceLines(bootstrap, topic, (stdin) => void writeTable(stdin), { batchRecords: 500, isKeyed: true });
  const [{ high }] = await admin.fetchTopicOffsets(topic);
  const before = used(pid);
  let mostMib = before.mib;
  const began = performance.now();
  const configEntries = [{ name: 'cleanup.policy', value: 'compact' }];
  await admin.alterConfigs({
    validateOnly: false,
    resources: [{ type: kafkajs.ConfigResourceTypes.TOPIC, name: topic, configEntries }],
  });
  // The newest segment is not compacted; it holds less than a tenth of the records.
  await until('the table to be compacted', 300_000, () => {
    mostMib = Math.max(mostMib, used(pid).mib);
    return compactedUpTo(data) > 0.9 * Number(high);
  });
  const seconds = (performance.now() - began) / 1000;
  const after = used(pid);
  await admin.disconnect();
  const megabytes = (keys * rounds * 95) / 1e6;
  return (
    `${Math.round(megabytes / seconds)} MB/s (${seconds.toFixed(1)} s, of the processor ${(after.seconds - before.seconds).toFixed(1)} s), ` +
    `memory ${Math.round(before.mib)} MiB before, at most ${Math.round(mostMib)} MiB`
  );
}

export async function run(print) {
  const set = Object.entries(settings).map(([key, value]) => `${key}=${value}`);
  const cluster = await startCluster({ controllers: 1, brokers: 1, set });
  const ours = { bootstrap: cluster.bootstrap, data: join(cluster.data, 'broker-1'), pid: cluster.pid('broker', 1) };
  await measure(ours)
    .then((line) => print(`Milena: ${line}`))
    .finally(() => cluster.stop());
  const missing = await unmet(['kafkaTools']);
  if (missing !== undefined) return print(`Apache Kafka: skipped: ${missing}`);
  const kafka = await startApacheKafka({ set: settings, javaOptions: [] });
  const [{ pid, data }] = kafka.nodes;
  await measure({ bootstrap: kafka.address, data, pid })
    .then((line) => print(`Apache Kafka: ${line}`))
    .finally(() => kafka.stop());
}
