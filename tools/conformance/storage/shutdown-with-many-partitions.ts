import { equal, ok } from 'node:assert/strict';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { Note } from '../harness/case-context.ts';
import { createRecords } from '../harness/clients/every-partition.ts';
import { startCombinedNodes } from '../harness/combined-nodes.ts';
import { readProperties } from '../harness/properties.ts';

export const title = 'a broker with 5,000 written partitions shuts down cleanly, and its next start recovers no log';
export const needs = ['kcat'];
export const tier = 'affected';
export const timeoutMs = 600_000;

const topics = 10;
const partitionsPerTopic = 500;
const WAIT_MS = 300_000;

export async function run(note: Note) {
  const cluster = await startCombinedNodes({ count: 1 });
  try {
    const records = await createRecords(cluster.bootstrap, { topics, partitionsPerTopic });
    await records.writeOneEach();
    const started = performance.now();
    await cluster.terminate('broker', 1, WAIT_MS);
    note(`stops in ${Math.round(performance.now() - started)} ms`);
    const logDir = readProperties(cluster.configFile('broker', 1))['log.dirs']!;
    ok(
      existsSync(join(logDir, '.kafka_cleanshutdown')),
      `the shutdown was not clean: ${cluster.recentLog().slice(-600)}`,
    );

    const child = cluster.restart('broker', 1);
    let log = '';
    child.stderr.on('data', (chunk: Buffer) => (log += chunk));
    await cluster.isReady('broker', 1, WAIT_MS);
    equal(await records.read(), topics * partitionsPerTopic);
    child.kill('SIGTERM');
    equal((await once(child, 'close'))[0], 0);
    ok(log.includes('broker started'), 'the log of the second start is missing');
    equal(/.*(recovered log|unclean shutdown).*/.exec(log)?.[0], undefined);
  } finally {
    await cluster.stop();
  }
}
