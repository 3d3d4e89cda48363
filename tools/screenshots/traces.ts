// `npm run screenshots:traces [DIRECTORY]`: takes the manual's screenshots of Jaeger from a real cluster (default:
// into docs/images). Needs Chromium, and micromamba or conda. docs/concepts/kraft.md quotes the node ids and the
// duration in the picture of the election, so update that page with it.
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { buildIfChanged } from '../build/if-changed.ts';
import { root, startCluster } from '../conformance/harness/cluster.ts';
import { jaegerV1, unmet } from '../conformance/harness/prerequisites.ts';
import { expect } from '../conformance/harness/process.ts';
import { launchJaeger, type Jaeger } from '../conformance/harness/tracing/jaeger.ts';
import { screenshotTrace } from '../conformance/harness/tracing/screenshots.ts';
import { exportTo } from '../conformance/harness/tracing/traced-cluster.ts';
import { createTopic, produce, SEARCHES } from '../jaeger/first-traces.ts';

/** Time for the nodes to finish and export their spans. A trace has no marker for being complete. */
const SETTLE_MS = 3_000;
/** The first produce requests also pay for opening connections and compiling code. */
const PRODUCE_COUNT = 5;

/** Causes the traces on a new cluster. Returns the time (epoch ms) before which traces belong to the cluster's start. */
async function causeTraces(jaeger: Jaeger) {
  const cluster = await startCluster({ gateways: 1, shims: 1, env: exportTo(jaeger) });
  try {
    const active = await cluster.activeController();
    const { http } = cluster.ready;
    // A gateway's first call also pays for compiling code.
    await createTopic(http, 'warm-up');
    await delay(SETTLE_MS);
    const sinceMs = Date.now();
    await createTopic(http);
    for (let count = 0; count < PRODUCE_COUNT; count++) await produce(cluster.bootstrap);
    await delay(SETTLE_MS);
    await cluster.kill9('controller', active);
    await cluster.activeController(30_000);
    await delay(SETTLE_MS);
    // A clean shutdown would add another election.
    for (const { role, id } of cluster.ready.processes) if (cluster.isAlive(role, id)) await cluster.kill9(role, id);
    return sinceMs;
  } finally {
    await cluster.stop();
  }
}

const [directory = join(root, 'docs', 'images')] = process.argv.slice(2);
const problem = await unmet(['jaegerV1']);
expect(problem === undefined, `failed to install Jaeger: ${problem}`);
buildIfChanged();
const jaeger = await launchJaeger({ binary: jaegerV1() });
try {
  const sinceMs = await causeTraces(jaeger);
  for (const [name, { role, operation, tags }] of Object.entries(SEARCHES)) {
    const [spans] = (await jaeger.find(role, operation, tags))
      .filter(([first]) => first !== undefined && first.startMs >= sinceMs)
      .sort((left, right) => right.length - left.length || (left[0]?.durationMs ?? 0) - (right[0]?.durationMs ?? 0));
    if (spans === undefined) {
      console.warn(`skipped trace-${name}.png: no ${role} has a trace of ${operation}`);
      continue;
    }
    await screenshotTrace(jaeger, spans, join(directory, `trace-${name}.png`));
    console.log(`wrote trace-${name}.png (${spans.length} spans)`);
  }
} finally {
  jaeger.kill();
}
