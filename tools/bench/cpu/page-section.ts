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

const description = `A minimal client replays [the same requests](../internals/testing.md#the-cpu-benchmark) to both systems, as ${PRODUCERS} idempotent producers with \`acks=all\`. The records have a key and a JSON value of about 200 bytes, or of 1 KiB in batches of 256 KiB. Batch sizes are before compression.

Values are **CPU seconds per GB of uncompressed record values**, summed over all threads of all brokers. "Kafka's JIT" is the share of Kafka's CPU time that its compiler still used. Above a few percent, a longer warm-up would make Kafka cheaper.`;

const ofSetup = (...setups: string[]) =>
  WORKLOADS.filter(({ setup, measuresLatency }) => setups.includes(setup) && !measuresLatency);
const compared = ofSetup('one node', 'three nodes');
const share = (parts: number[], totals: number[]) => `${Math.round(100 * median(pairedRatios(parts, totals)))} %`;

const measured = (workloads: Workload[], results: Results) => workloads.filter(({ name }) => name in results);

function againstKafka(workloads: Workload[], results: Results) {
  const rows = measured(workloads, results).map(({ name, title }) => {
    const { total, compiler } = results[name]!;
    const compiling = share(compiler![kafka]!, total![kafka]!);
    return [title, cell(total![kafka]!), cell(total![milena]!), verdictCell(title, total!), compiling];
  });
  return table(['workload', kafka, milena, 'ahead', "Kafka's JIT"], rows);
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
  const rows = measured(compared, results).map(({ name, title }) => {
    const { main } = results[name]!;
    const megabytesPerSecond = Number((1000 / median(main![milena]!)).toPrecision(2));
    return [title, cell(main![milena]!), shown(megabytesPerSecond)];
  });
  return table(['workload', 'main thread, CPU s/GB', 'derived ceiling, MB/s'], rows);
}

const text = (results: Results) => `### One broker

Topics have six partitions and a request has one batch, or 50 with 1,000 partitions. A consumer that catches up reads from the page cache. Kafka sends those records with \`sendfile\`. Milena's figures are without [zero copy](../operate/slow-disks.md#zero-copy): it copies the records and verifies their CRCs.

${againstKafka(ofSetup('one node'), results)}

### TLS with three replicas

Three nodes with \`min.insync.replicas=2\` use TLS for clients and replication. Values are per GB produced. In the row with consumers, the topic has 96 partitions, and each consumer reads all records.

${againstKafka(ofSetup('three nodes'), results)}

### Twelve brokers against three

Milena only, as if three machines ran one broker each, or four, with the traffic of the last row above. More brokers cost more per GB, because each request carries fewer batches. Use only the ratios: the rate per broker is low, and a lightly loaded broker costs more per GB than a busy one.

${severalBrokers(results)}

### Ceiling of one broker

**These ceilings are derived, not observed.** A broker cannot be faster than its main thread, even if that thread has a core to itself and neither disk nor network is a limit. With three replicas, the ceiling is the produce traffic to one broker that also does its share of following and of serving consumers.

${ceilings(results)}`;

/** @param stored The contents of results/cpu.json. */
export function cpuSection({ workloads, ...conditions }: Conditions & { workloads: Results }): Section {
  return {
    command: 'cpu --kafka',
    workload: {
      title: 'CPU cost against a warmed-up Kafka',
      description,
      render: () => ({ text: text(workloads), images: {} }),
    },
    results: { ...conditions, figures: {} },
  };
}
