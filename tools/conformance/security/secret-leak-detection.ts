import { join } from 'node:path';
import { foundLeaks, watchedEnvironment } from '../harness/canaries/canaries.ts';
import { canaryKeys } from '../harness/canaries/canary-keys.ts';
import type { Note } from '../harness/case-context.ts';
import { milenaJson, startCluster } from '../harness/cluster.ts';
import { expect, run as runCommand } from '../harness/process.ts';

export const title =
  'the leak detector that watches every case finds a planted secret in logs, files, sockets and HTTP/2';
export const needs = [];
export const tier = 'affected';
export const timeoutMs = 120_000;
export const covers = ['tools/conformance/harness/canaries/'];

const leaks = ['output', 'log', 'file', 'socket', 'header', 'message', 'trailer'];

async function plantedLeaksAreFound() {
  const env = watchedEnvironment();
  await runCommand(process.execPath, [join(import.meta.dirname, '..', 'harness', 'canaries', 'leak.ts')], { env });
  const found = JSON.stringify(foundLeaks(env));
  for (const leak of leaks) expect(found.includes(`<canary> ${leak}`), `a canary in a ${leak} is not found: ${found}`);
}

async function serversHaveThem() {
  const cluster = await startCluster({ controllers: 1, brokers: 1 });
  try {
    const lines = await milenaJson(
      'config',
      'get',
      'broker',
      '1',
      '--changed',
      '--bootstrap-server',
      cluster.bootstrap,
    );
    const isThere = lines.some(({ key }) => key === 'ssl.key.password');
    expect(isThere, 'a broker has no canaries');
  } finally {
    await cluster.stop();
  }
}

export async function run(note: Note) {
  await plantedLeaksAreFound();
  await serversHaveThem();
  note(`${canaryKeys.size} canaries`);
}
