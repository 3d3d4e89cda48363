// `npm run bench [-- NAME]`: runs the benchmarks beside this file and prints what they measured, with the machine they ran on.
import { readdirSync } from 'node:fs';
import { cpus, loadavg, totalmem } from 'node:os';
import { join } from 'node:path';
import { buildIfChanged } from '../build/if-changed.ts';
import type { Note } from '../conformance/harness/case-context.ts';
import { run as runCommand } from '../conformance/harness/process.ts';
import { root } from '../conformance/harness/cluster.ts';
import { unmet, type Prerequisite } from '../conformance/harness/prerequisites.ts';
import { canCut, enterOwnNetwork } from './outside/network-cut.ts';

interface Benchmark {
  title: string;
  needs?: Prerequisite[];
  run: (print: Note) => Promise<unknown>;
}

const load = (name: string): Promise<Benchmark> => import(join(import.meta.dirname, `${name}.ts`));

const only = process.argv[2];
const names = readdirSync(import.meta.dirname)
  .filter((file) => file.endsWith('.ts') && file !== 'run.ts')
  .map((file) => file.replace('.ts', ''))
  .filter((name) => only === undefined || name === only);
if (names.length === 0) {
  console.error(`no such benchmark: ${only}`);
  process.exit(2);
}
// Nothing can be downloaded from the benchmarks' own network. A failure is reported when the benchmark's turn comes.
if (!canCut()) for (const name of names) await unmet((await load(name)).needs ?? []);
if (only === 'cpu') {
  // It stays in this network, because it may have to install the dependencies of another commit.
  buildIfChanged(['milena']);
} else {
  enterOwnNetwork();
  await runCommand('nx', ['run-many', '-t', 'build'], { cwd: root, timeoutMs: 300_000 });
}
const { stdout: commit } = await runCommand('git', ['rev-parse', '--short', 'HEAD'], { cwd: root });
console.log(
  `commit ${commit.trim()}, Node ${process.version}, ${cpus().length} x ${cpus()[0]!.model}, ${Math.round(totalmem() / 2 ** 30)} GiB`,
);
for (const name of names) {
  const { title, needs = [], run } = await load(name);
  console.log(`${name}: ${title} (load ${loadavg()[0]!.toFixed(1)})`);
  const missing = await unmet(needs);
  if (missing === undefined) await run((line) => console.log(`  ${line}`));
  else {
    console.log(`  skipped: ${missing}`);
    process.exitCode = 1;
  }
}
