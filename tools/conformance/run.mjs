// `npm run conformance`: unmodified clients and Apache Kafka's own tools against real processes.
//   --only 04          cases whose file name begins so     --results FILE   counts as JSON
//   --rounds 50        for the cases that can do more: 28 (all damages to all files), 31, 37 (minutes), 39, 42, 43, 52
//   --cluster KIND     what is about clients over another kind of cluster: apache-zookeeper, milena-zookeeper
//   --all-needs        a case whose needs cannot be met fails instead of being skipped
// Cases that hardly need the processor (`isQuiet`) run one after the other beside the rest; those that fill the machine
// and still bound what clients notice (`isAlone`) come last, with nothing beside them.
// Milena's processes have canaries for secrets, and the run fails when one tells any (canaries/watch.cjs).
// A case listed in known-failures.txt must fail; when it passes, the list is wrong and the run fails.
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { performance } from 'node:perf_hooks';
import { parseArgs } from 'node:util';
import { reported, watchedEnvironment } from './harness/canaries/canaries.mjs';
import { clusterKinds, needsOfKind } from './harness/cluster-kinds.mjs';
import { root } from './harness/cluster.mjs';
import { unmet } from './harness/prerequisites.mjs';
import { run } from './harness/process.mjs';

const { values: options } = parseArgs({
  options: {
    only: { type: 'string' },
    results: { type: 'string' },
    rounds: { type: 'string' },
    cluster: { type: 'string' },
    'all-needs': { type: 'boolean', default: false },
  },
});
const folder = join(import.meta.dirname, 'cases');
const known = readFileSync(join(import.meta.dirname, 'known-failures.txt'), 'utf8')
  .split('\n')
  .filter((line) => line !== '' && !line.startsWith('#'))
  .map((line) => line.split(/\s/)[0]);
const counts = { passed: 0, failed: 0, skipped: 0 };
/** A line for each case that failed, told again at the end, where the reader of a long log looks. */
const failures = [];

async function runCase({ name, test, kind }) {
  const missing = await unmet([...test.needs, ...needsOfKind[kind]]);
  if (missing !== undefined) {
    counts[options['all-needs'] ? 'failed' : 'skipped'] += 1;
    if (options['all-needs']) failures.push(`${name}: ${missing}`);
    return console.log(`${options['all-needs'] ? 'FAILED ' : 'SKIPPED'} ${name}: ${missing}`);
  }
  const started = performance.now();
  const seconds = () => ((performance.now() - started) / 1000).toFixed(0);
  const notes = [];
  const note = (text) => notes.push(`        ${text}`);
  let error;
  try {
    const rounds = options.rounds === undefined ? {} : { rounds: Number(options.rounds) };
    await test.run(note, { startCluster: clusterKinds[kind], ...rounds });
  } catch (thrown) {
    error = thrown;
  }
  if (notes.length > 0) console.log(notes.join('\n'));
  const expected = known.includes(name) ? 'fail' : 'pass';
  const actual = error === undefined ? 'pass' : 'fail';
  counts[expected === actual ? 'passed' : 'failed'] += 1;
  if (expected === actual)
    return console.log(
      `ok      ${name}: ${test.title} (${seconds()} s${expected === 'fail' ? ', known failure' : ''})`,
    );
  const why = error?.stack ?? 'listed in known-failures.txt, but it passes';
  failures.push(`${name}: ${why.replaceAll(/\s+/g, ' ').slice(0, 600)}`);
  console.log(`FAILED  ${name}: ${test.title} (${seconds()} s)\n${why}`);
}

await run('nx', ['run-many', '-t', 'build'], { cwd: root, timeoutMs: 300_000, env: { NX_DAEMON: 'false' } });
Object.assign(process.env, watchedEnvironment());
const files = readdirSync(folder).filter((each) => each.endsWith('.mjs') && each.startsWith(options.only ?? ''));
const found = await Promise.all(
  files.map(async (file) => ({ name: file.replace('.mjs', ''), test: await import(join(folder, file)) })),
);
const cases = found.flatMap(({ name, test }) =>
  kindsOf(test).map((kind) => ({ name: kind === 'quorum' ? name : `${name}-${kind}`, test, kind })),
);

/** The kinds of cluster a case runs over now: those it always has to, or the one that was asked for. */
function kindsOf({ clusterKinds: possible = ['quorum'], always = possible.slice(0, 1) }) {
  if (options.cluster === undefined) return always;
  return possible.includes(options.cluster) ? [options.cluster] : [];
}

async function runAll(lane) {
  for (const each of lane) await runCase(each);
}

const laneOf = ({ test }) => (test.isQuiet ? 'quiet' : test.isAlone ? 'alone' : 'busy');
const { quiet = [], busy = [], alone = [] } = Object.groupBy(cases, laneOf);
await Promise.all([runAll(quiet), runAll(busy)]);
await runAll(alone);
const told = reported(process.env, 'found');
if (told.length > 0) {
  counts.failed += 1;
  failures.push(`canaries: ${told.length} times a secret was told, first: ${JSON.stringify(told[0])}`);
}
if (options.results !== undefined) writeFileSync(options.results, JSON.stringify(counts));
for (const failure of failures) console.log(`FAILED  ${failure}`);
console.log(`conformance: ${counts.passed} passed, ${counts.failed} failed, ${counts.skipped} skipped`);
process.exit(counts.failed === 0 ? 0 : 1);
