import { measureLatency } from '../conformance/harness/clients/latency.mjs';
import { milenaJson, startCluster } from '../conformance/harness/cluster.mjs';
import { unmet } from '../conformance/harness/prerequisites.mjs';
import { median } from '../conformance/harness/process.mjs';

export const title =
  'librdkafka with acks=all and linger.ms=0 to three replicas: milliseconds until a record is acknowledged';

const rates = [500, 2_000, 8_000];
const seconds = 10;
const rounds = 3;
const topic = 'latency';

export async function run(print) {
  const missing = await unmet(['python']);
  if (missing !== undefined) return print(`skipped: ${missing}`);
  const cluster = await startCluster({ controllers: 1 });
  try {
    const at = ['--bootstrap-server', cluster.bootstrap];
    await milenaJson('topic', 'create', topic, '--partitions', '3', '--replication-factor', '3', ...at);
    for (const rate of rates) {
      const measured = [];
      for (let round = 0; round < rounds; round += 1) {
        measured.push(await measureLatency({ bootstrap: cluster.bootstrap, topic, rate, seconds }));
      }
      const [p50, p99] = ['p50', 'p99'].map((name) => median(measured.map((each) => each[name])));
      const failed = measured.reduce((sum, each) => sum + each.failed, 0);
      print(`${rate} records/s: p50 ${p50} ms, p99 ${p99} ms (medians of ${rounds} rounds), ${failed} failed`);
    }
  } finally {
    await cluster.stop();
  }
}
