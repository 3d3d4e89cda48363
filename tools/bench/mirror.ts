// A mirror topic against MirrorMaker 2, in turns: both copy the same lz4 batches from one Apache Kafka broker to one Milena
// broker. MIRROR_ROUNDS sets the number of rounds, MIRROR_MB the compressed megabytes of each.
import type { Note } from '../conformance/harness/case-context.ts';
import { startCluster } from '../conformance/harness/cluster.ts';
import type { Prerequisite } from '../conformance/harness/prerequisites.ts';
import { median, spread } from '../conformance/harness/process.ts';
import { administer } from '../conformance/harness/tiered-storage/restore.ts';
import { startKafka } from './compare/peers.ts';
import { createClient } from './cpu/clusters.ts';
import { touchPageCache } from './cpu/measure.ts';
import { processSeconds } from './cpu/thread-times.ts';
import { createCopiedTopic } from './mirror/copied-topic.ts';
import { startCopying } from './mirror/mirror-maker.ts';

export const title = 'CPU per GB, rate and lag of a mirror topic and of MirrorMaker 2';
export const needs: Prerequisite[] = ['kafkaTools', 'mirrorMaker'];

const ROUNDS = Number(process.env.MIRROR_ROUNDS ?? 3);
const ROUND_BYTES = Number(process.env.MIRROR_MB ?? 200) * 1e6;
/** The JIT compilers need these rounds, which do not count. */
const WARM_UP_ROUNDS = 2;
/** A measurement of the lag writes for this long, but at most five times the bytes of a round. */
const LAG_SECONDS = 10;
/** Keyed JSON records of about 230 bytes, in batches of 16 KiB before compression. */
const WORKLOAD = {
  compression: 'lz4',
  partitions: 12,
  recordsPerBatch: 72,
  eventsPerRecord: 1,
  batchesPerRequest: 12,
} as const;

/** A way to copy a topic. `pids` are the source broker, the target broker and MirrorMaker, if it takes part. */
interface Copier {
  name: string;
  topic: Awaited<ReturnType<typeof createCopiedTopic>>;
  pids: number[];
  pause: () => unknown;
  resume: () => unknown;
}

type Round = Awaited<ReturnType<typeof catchUp>>;

const megabytes = (bytes: number) => (bytes / 1e6).toFixed(0);

/** Returns a function that gives the CPU seconds per GB that each process has used since. */
function startCpu(pids: number[]) {
  const before = pids.map(processSeconds);
  return (bytes: number) => pids.map((pid, index) => (processSeconds(pid) - before[index]!) / (bytes / 1e9));
}

/** Copies a backlog as fast as the side can. */
async function catchUp({ topic, pause, resume, pids }: Copier) {
  await pause();
  const bytes = await topic.write(ROUND_BYTES);
  touchPageCache(bytes);
  const cpuPerGb = startCpu(pids);
  const [rate] = await Promise.all([topic.untilCopied(), resume()]);
  const [source, broker, mirrorMaker = 0] = cpuPerGb(bytes);
  return { rate, source: source!, broker: broker!, cpu: broker! + mirrorMaker };
}

async function printLag({ name, topic, pids }: Copier, rate: number, print: Note) {
  const bytes = Math.min(rate * LAG_SECONDS, 5 * ROUND_BYTES);
  touchPageCache(2 * bytes);
  const cpuPerGb = startCpu(pids);
  const startMs = performance.now();
  const lagsMs = await topic.lagsMsDuring(topic.write(bytes, rate));
  const achieved = (1000 * bytes) / (performance.now() - startMs);
  const [, broker, mirrorMaker = 0] = cpuPerGb(bytes);
  const load = `half its rate (${megabytes(rate)} MB/s offered, ${megabytes(achieved)} copied)`;
  print(`${name} at ${load}: CPU ${(broker! + mirrorMaker).toFixed(2)} s/GB, lag ${spread(lagsMs)}`);
}

async function measure(sides: Copier[], print: Note) {
  const results = sides.map((): Round[] => []);
  for (const { topic } of sides) await topic.untilCopied();
  for (let round = -WARM_UP_ROUNDS; round < ROUNDS; round += 1) {
    for (const [index, side] of sides.entries()) {
      const result = await catchUp(side);
      if (round >= 0) results[index]!.push(result);
    }
  }
  const medianOf = (index: number, figure: keyof Round) => median(results[index]!.map((result) => result[figure]));
  for (const [index, { name }] of sides.entries()) {
    const [cpu, broker, source] = (['cpu', 'broker', 'source'] as const).map((figure) =>
      medianOf(index, figure).toFixed(2),
    );
    const rate = megabytes(medianOf(index, 'rate'));
    print(
      `${name}: ${rate} MB/s; CPU ${cpu} s/GB, of which ${broker} in the target broker; ${source} more in the source`,
    );
  }
  print(
    `CPU per GB of the mirror topic: ${(medianOf(0, 'cpu') / medianOf(1, 'cpu')).toFixed(2)} of MirrorMaker's (target: 0.33)`,
  );
  for (const [index, side] of sides.entries()) await printLag(side, medianOf(index, 'rate') / 2, print);
}

export async function run(print: Note) {
  const cleanUps: (() => unknown)[] = [];
  const clientOf = ({ bootstrap }: { bootstrap: string }) => {
    const [host, port] = bootstrap.split(':');
    const client = createClient({ host: host!, port: Number(port) });
    cleanUps.push(client.closeConnections);
    return client;
  };
  try {
    const kafka = await startKafka(1);
    cleanUps.push(kafka.stop);
    const cluster = await startCluster({ controllers: 1, brokers: 1, gateways: 1 });
    cleanUps.push(() => cluster.stop());
    const clients = { source: clientOf(kafka), target: clientOf(cluster) };
    const linked = await createCopiedTopic(clients, 'linked', WORKLOAD);
    const copied = await createCopiedTopic(clients, 'copied', WORKLOAD);
    const mirror = (command: string, ...options: string[]) =>
      administer(cluster, ['mirror', command, 'bench', ...options]);
    await mirror('create', '--source', kafka.bootstrap, '--topics', 'linked');
    const mirrorMaker = startCopying({
      source: kafka.bootstrap,
      target: cluster.bootstrap,
      topic: 'copied',
      ...WORKLOAD,
    });
    cleanUps.push(mirrorMaker.stop);
    const pids = [kafka.pids[0]!, cluster.pid('broker', cluster.ids('broker')[0]!)];
    const sides = [
      { name: 'mirror topic', topic: linked, pids, pause: () => mirror('pause'), resume: () => mirror('resume') },
      { name: 'MirrorMaker 2', topic: copied, pids: [...pids, mirrorMaker.pid], ...mirrorMaker },
    ];
    for (const { topic } of sides) await topic.write(1);
    await measure(sides, print);
  } finally {
    for (const cleanUp of cleanUps.reverse()) await cleanUp();
  }
}
