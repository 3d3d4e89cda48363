// Runs the same workloads on Apache Kafka and Milena, in interleaved rounds on this machine.
//   npm run bench -- compare [WORKLOAD...] [--rounds N] [--only kafka|milena] [--write]
//   npm run bench -- compare --page
// --write stores the results in tools/bench/results/compare, and regenerates docs/reference/performance.md from the
// stored results of all workloads. --page only regenerates the page. compare/workloads.mjs lists the workloads.
import { readdirSync, writeFileSync } from 'node:fs';
import { cpus, loadavg, totalmem } from 'node:os';
import { dirname, join } from 'node:path';
import { parseArgs } from 'node:util';
import { format, resolveConfig } from 'prettier';
import { root } from '../conformance/harness/cluster.mjs';
import { kafkaClassPath, unmet } from '../conformance/harness/prerequisites.mjs';
import { capture, expect, run as runCommand } from '../conformance/harness/process.mjs';
import { startKafka, startMilena } from './compare/peers.mjs';
import { performancePage } from './compare/performance-page.mjs';
import { printFigures } from './compare/rounds.mjs';
import { loadWorkload, measuredWorkloads, resultsFile, workloadNames } from './compare/workloads.mjs';

export const title = 'the same workloads on Apache Kafka and Milena, in interleaved rounds';

function readOptions() {
  const { values, positionals } = parseArgs({
    args: process.argv.slice(3),
    allowPositionals: true,
    options: {
      rounds: { type: 'string', default: '5' },
      only: { type: 'string' },
      write: { type: 'boolean' },
      page: { type: 'boolean' },
    },
  });
  const rounds = Number(values.rounds);
  expect(Number.isInteger(rounds) && rounds > 0, '--rounds must be a positive integer');
  expect([undefined, 'kafka', 'milena'].includes(values.only), '--only must be kafka or milena');
  expect(!values.write || values.only === undefined, '--write needs both sides: remove --only');
  for (const name of positionals)
    expect(workloadNames.includes(name), `no such workload: ${name}. Workloads: ${workloadNames.join(', ')}`);
  return { ...values, rounds, names: positionals.length > 0 ? positionals : workloadNames };
}

export async function run(print) {
  const { names, rounds, only, write, page } = readOptions();
  if (page) return writePage();
  const missing = await unmet(only === 'milena' ? ['recordClient'] : ['recordClient', 'kafkaTools']);
  if (missing !== undefined) return print(`skipped: ${missing}`);
  const starts = only === undefined ? [startKafka, startMilena] : [only === 'kafka' ? startKafka : startMilena];
  for (const name of names) {
    const workload = await loadWorkload(name);
    const reason = workload.unsupported?.();
    print(`${name}: ${reason === undefined ? workload.title : `skipped: ${reason}`}`);
    if (reason !== undefined) continue;
    const conditions = write ? await describeConditions() : undefined;
    /** @type {import('./compare/workloads.mjs').Figures} */
    const figures = {};
    const indented = (line) => print(`  ${line}`);
    await workload.measure({ starts, rounds, figures, print: indented });
    printFigures(figures, indented);
    if (!write) continue;
    await writeFormatted(resultsFile(name), JSON.stringify({ ...conditions, rounds, figures }, null, 2));
    await writePage();
  }
}

/** What a reader needs to assess and repeat a measurement that starts now. */
async function describeConditions() {
  const output = async (command, ...args) => (await runCommand(command, args, { cwd: root })).stdout;
  return {
    date: new Date().toISOString().slice(0, 10),
    commit: (await output('git', 'rev-parse', '--short', 'HEAD')).trim(),
    machine: `${cpus().length} x ${cpus()[0].model}, ${Math.round(totalmem() / 2 ** 30)} GiB`,
    versions: {
      'Apache Kafka': capture(/kafka-clients-([\d.]+)\.jar/, readdirSync(dirname(kafkaClassPath())).join()),
      Java: capture(/^\S+ (\S+)/, await output('java', '--version')),
      'Node.js': process.versions.node,
      librdkafka: capture(/librdkafka ([\d.]+)/, await output('kcat', '-V')),
    },
    loadAverage: Number(loadavg()[0].toFixed(2)),
  };
}

async function writePage() {
  const { page, images } = performancePage(await measuredWorkloads());
  await writeFormatted(join(root, 'docs', 'reference', 'performance.md'), page);
  for (const [name, image] of Object.entries(images)) writeFileSync(join(root, 'docs', 'images', name), image);
}

async function writeFormatted(filepath, text) {
  writeFileSync(filepath, await format(text, { ...(await resolveConfig(filepath)), filepath }));
}
