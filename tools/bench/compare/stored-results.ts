// Stores benchmark results in tools/bench/results, and generates docs/reference/performance.md from them.
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { cpus, loadavg, totalmem } from 'node:os';
import { dirname, join } from 'node:path';
import { format, resolveConfig } from 'prettier';
import { root } from '../../conformance/harness/cluster.ts';
import { kafkaClassPath } from '../../conformance/harness/prerequisites.ts';
import { capture, run } from '../../conformance/harness/process.ts';
import type { Results } from '../cpu/measure.ts';
import { cpuSection } from '../cpu/page-section.ts';
import { performancePage, type Conditions } from './performance-page.ts';
import { loadWorkload, workloadNames, type Figures } from './workloads.ts';

const resultsFile = (name: string) => join(import.meta.dirname, '..', 'results', `${name}.json`);
const readResults = <Stored>(name: string): Conditions & Stored => JSON.parse(readFileSync(resultsFile(name), 'utf8'));

/** What a reader needs to assess and repeat a measurement that starts now. */
export async function describeConditions({ usesLibrdkafka }: { usesLibrdkafka: boolean }) {
  const output = async (command: string, ...args: string[]) => (await run(command, args, { cwd: root })).stdout;
  return {
    date: new Date().toISOString().slice(0, 10),
    commit: (await output('git', 'rev-parse', '--short', 'HEAD')).trim(),
    machine: `${cpus().length} x ${cpus()[0]!.model}, ${Math.round(totalmem() / 2 ** 30)} GiB`,
    versions: {
      'Apache Kafka': capture(/kafka-clients-([\d.]+)\.jar/, readdirSync(dirname(kafkaClassPath())).join()),
      Java: capture(/^\S+ (\S+)/, await output('java', '--version')),
      'Node.js': process.versions.node,
      ...(usesLibrdkafka ? { librdkafka: capture(/librdkafka ([\d.]+)/, await output('kcat', '-V')) } : {}),
    },
    loadAverage: Number(loadavg()[0]!.toFixed(2)),
  };
}

/** Replaces the results `cpu` or `compare/WORKLOAD`, and regenerates the page. */
export async function storeResults(name: string, results: object) {
  await writeFormatted(resultsFile(name), JSON.stringify(results, null, 2));
  await writePage();
}

export async function writePage() {
  const sections = existsSync(resultsFile('cpu')) ? [cpuSection(readResults<{ workloads: Results }>('cpu'))] : [];
  for (const name of workloadNames.filter((each) => existsSync(resultsFile(`compare/${each}`)))) {
    const results = readResults<{ figures: Figures }>(`compare/${name}`);
    sections.push({ command: `compare ${name}`, workload: await loadWorkload(name), results });
  }
  const { page, images } = performancePage(sections);
  await writeFormatted(join(root, 'docs', 'reference', 'performance.md'), page);
  for (const [name, image] of Object.entries(images)) writeFileSync(join(root, 'docs', 'images', name), image);
}

async function writeFormatted(filepath: string, text: string) {
  writeFileSync(filepath, await format(text, { ...(await resolveConfig(filepath)), filepath }));
}
