// Apache Kafka and Milena side by side on this machine, taking turns. Writes its figures to tools/bench/results/compare.json, and
// with --write docs/reference/performance.md from them.
//   COMPARE_ROUNDS (5)
import { mkdirSync, writeFileSync } from 'node:fs';
import { cpus, totalmem } from 'node:os';
import { join } from 'node:path';
import { performance } from 'node:perf_hooks';
import { setTimeout as delay } from 'node:timers/promises';
import { root } from '../conformance/harness/cluster.mjs';
import { unmet } from '../conformance/harness/prerequisites.mjs';
import { run as runCommand } from '../conformance/harness/process.mjs';
import { crowded } from './compare/many-connections.mjs';
import { acknowledged, firstRecord, idle, replicated, single, synced } from './compare/loads.mjs';
import { startKafka, startMilena } from './compare/peers.mjs';
import { performancePage } from './compare/performance-page.mjs';
import { runRounds, note, printFigures } from './compare/rounds.mjs';

const rounds = Number(process.env.COMPARE_ROUNDS ?? '5');
/** Warm-up runs that are not measured, so that the JVM reaches full speed. */
const warmUps = 3;
/** Time for a cluster to finish its one-time work after startup. */
const settlesMs = 20_000;

export const title = `the same load on Apache Kafka and Milena in turns, ${rounds} rounds`;

/** Measures all idle clusters at once: they do not compete for CPU. */
async function measureIdle(peers, figures) {
  await delay(settlesMs);
  for (let round = 0; round < rounds; round += 1)
    await Promise.all(peers.map(async (peer) => note(figures, peer, await idle(peer))));
}

async function compare(starts, nodes, loads, figures) {
  const peers = [];
  try {
    for (const start of starts) {
      const began = performance.now();
      const peer = await start(nodes);
      peers.push(peer);
      await firstRecord(peer);
      const seconds = (performance.now() - began) / 1e3;
      note(figures, peer, {
        [`time from empty disk to first record, ${nodes} ${nodes > 1 ? 'nodes' : 'node'}, s`]: seconds,
      });
    }
    if (nodes > 1) await measureIdle(peers, figures);
    await runRounds(peers, loads[0], warmUps, {});
    for (const load of loads) await runRounds(peers, load, rounds, figures);
  } finally {
    for (const peer of peers) await peer.stop();
  }
}

export async function run(print) {
  const client = await unmet(['recordClient']);
  if (client !== undefined) return print(`skipped: ${client}`);
  const jars = await unmet(['kafkaTools']);
  if (jars !== undefined) print(`without Apache Kafka: ${jars}`);
  if (jars !== undefined && process.argv.includes('--write')) return print('the page needs both sides');
  const starts = jars === undefined ? [startKafka, startMilena] : [startMilena];
  const figures = {};
  await compare(starts, 1, [single, synced, crowded], figures);
  await compare(starts, 3, [replicated, (peer) => acknowledged(peer, 'slow')], figures);
  printFigures(figures, print);
  await keep(figures);
}

async function keep(figures) {
  const { stdout } = await runCommand('git', ['rev-parse', '--short', 'HEAD'], { cwd: root });
  const machine = `${cpus().length} x ${cpus()[0].model}, ${Math.round(totalmem() / 2 ** 30)} GiB`;
  const results = { commit: stdout.trim(), machine, rounds, figures };
  const folder = join(import.meta.dirname, 'results');
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, 'compare.json'), `${JSON.stringify(results, null, 2)}\n`);
  if (process.argv.includes('--write')) {
    const { page, plot } = performancePage(results);
    writeFileSync(join(root, 'docs', 'reference', 'performance.md'), page);
    writeFileSync(join(root, 'docs', 'images', 'performance.svg'), plot);
  }
}
