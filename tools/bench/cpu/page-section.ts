// The section of docs/reference/performance.md with the stored results of `npm run bench -- cpu`.
import { median } from '../../conformance/harness/process.ts';
import type { Section, Conditions } from '../compare/performance-page.ts';
import { cell, kafka, milena, shown, table, verdictCell } from '../compare/tables.ts';
import type { Results } from './measure.ts';
import { pairedRatios } from './regression.ts';
import { spread } from './report.ts';
import { PRODUCERS, WORKLOADS, type Workload } from './workloads.ts';

/** A cluster that reaches less than this share of a fixed rate was saturated. */
const SUSTAINED_SHARE_MIN = 0.9;

const description = `A minimal client replays the same requests to both systems, and checks every response. Each of ${PRODUCERS} idempotent producers uses \`acks=all\` and keeps up to five requests in flight to each broker. The records have a key and a JSON value of about 200 bytes, or of 1 KiB in batches of 256 KiB. A batch size is the size before compression.

Values are **CPU seconds per GB of uncompressed record values**, summed over all threads of all brokers. The kernel's background work, such as writing the page cache to disk, is not included. A ratio is the median of the ratios of adjacent rounds. The column "Kafka's JIT" is the share of Kafka's CPU time that its compiler threads still used; more than a few percent means that a longer warm-up would make Kafka cheaper. [Testing](../internals/testing.md#the-cpu-benchmark) describes the benchmark.`;

const ofSetup = (...setups: string[]) =>
  WORKLOADS.filter(({ setup, measuresLatency }) => setups.includes(setup) && !measuresLatency);
const compared = ofSetup('one node', 'three nodes');
const rowName = ({ title }: Workload) => `${title}, CPU s/GB`;
const share = (parts: number[], totals: number[]) => `${Math.round(100 * median(pairedRatios(parts, totals)))} %`;

function againstKafka(workloads: Workload[], results: Results) {
  const rows = workloads.map(({ name, title }) => {
    const { total, compiler } = results[name]!;
    const ratios = pairedRatios(total![milena]!, total![kafka]!);
    const compiling = share(compiler![kafka]!, total![kafka]!);
    return [title, cell(total![kafka]!), cell(total![milena]!), spread(ratios), verdictCell(title, total!), compiling];
  });
  return table(['workload', kafka, milena, 'Milena / Kafka', 'ahead', "Kafka's JIT"], rows);
}

function severalBrokers(results: Results) {
  const [few, many] = ofSetup('three machines');
  const ofFew = (key: string) => results[few!.name]![key]![milena]!;
  const ofMany = (key: string) => results[many!.name]![key]![milena]!;
  const ratio = (key: string) => spread(pairedRatios(ofMany(key), ofFew(key)));
  const row = (label: string, key: string, last: string) => [label, cell(ofFew(key)), cell(ofMany(key)), last];
  const isSustained = median(ofMany('rate')) >= SUSTAINED_SHARE_MIN * median(ofFew('rate'));
  const rows = [
    row('all threads, CPU s/GB', 'total', ratio('total')),
    row('main threads, CPU s/GB', 'main', ratio('main')),
    row('produced to each broker, MB/s', 'rate', isSustained ? '' : '**not sustained: the ratios are too low**'),
  ];
  return table(['measurement', few!.title, many!.title, 'twelve / three'], rows);
}

function ceilings(results: Results) {
  const rows = compared.map(({ name, title }) => {
    const { main, total } = results[name]!;
    const megabytesPerSecond = Number((1000 / median(main![milena]!)).toPrecision(2));
    return [title, cell(main![milena]!), share(main![milena]!, total![milena]!), shown(megabytesPerSecond)];
  });
  return table(['workload', 'main thread, CPU s/GB', 'share of all threads', 'derived ceiling, MB/s'], rows);
}

const text = (results: Results) => `### One broker

Topics have six partitions, and a request has one batch. With 1,000 partitions, a request has 50. With one record per request, 100 seconds per GB are about 20 µs per request. The consumer reads uncompressed records from closed segments that are in the page cache. Kafka sends them with \`sendfile\`; Milena [reads them in threads and verifies their CRCs](../operate/slow-disks.md).

${againstKafka(ofSetup('one node'), results)}

### TLS with three replicas

Three combined nodes with \`min.insync.replicas=2\`. The clients and the replication use TLS. Values are per GB produced. In the row with consumers, each of them reads all records as they arrive, the topic has 96 partitions, and a request has a batch for every partition that the broker leads.

${againstKafka(ofSetup('three nodes'), results)}

### Twelve brokers against three

Milena only, with the traffic of the last row above at the same fixed rate per broker. The replicas are assigned as if three machines ran one broker each, or four. A separate controller is not counted. More brokers cost more per GB, because each produce request and each fetch carries fewer batches. The rate is low so that two cores can run twelve brokers, and a lightly loaded broker costs more per GB than a busy one: use only the ratios.

${severalBrokers(results)}

### Ceiling of one broker

**These ceilings are derived, not observed.** A broker cannot be faster than its main thread, so the ceiling is 1 divided by that thread's CPU time per byte. It assumes that the thread has a core of this speed to itself, and that neither disk nor network is a limit. With three replicas, it is the produce traffic to one broker that also does its share of following and of serving consumers. Kafka spreads its work over all cores, so one thread does not limit it in this way.

${ceilings(results)}`;

/** @param stored The contents of results/cpu.json. */
export function cpuSection({ workloads, ...conditions }: Conditions & { workloads: Results }): Section {
  const highlighted = ['one-record', 'lz4-tls', 'many-partitions', 'catch-up-small', 'replicated-lz4'];
  const figures = Object.fromEntries(compared.map((each) => [rowName(each), workloads[each.name]!.total!]));
  return {
    command: 'cpu --kafka',
    workload: {
      title: 'CPU cost against a warmed-up Kafka',
      description,
      highlights: compared.filter(({ name }) => highlighted.includes(name)).map(rowName),
      render: () => ({ text: text(workloads), images: {} }),
    },
    results: { ...conditions, figures },
  };
}
