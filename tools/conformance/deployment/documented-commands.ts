import { globSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { Note } from '../harness/case-context.ts';
import { runOnDevCluster } from '../harness/dev-cluster-pages.ts';
import { codeBlocks } from '../harness/page-commands.ts';
import { capture, expect } from '../harness/process.ts';
import { PRODUCTION_PAGE, productionCommands, rehearse } from '../harness/rehearsal.ts';

export const title = 'the commands of the quickstart and of the production deployment page run as written';
export const needs = ['kcat'];
export const tier = 'core';
export const timeoutMs = 300_000;
export const covers = [
  'docs/get-started/quickstart.md',
  'docs/operate/production-deployment.md',
  'docker/systemd/install.sh',
  'tools/start/',
];

/** Shorter than the timeout of the case, so that a script that hangs is reported with its output. */
const SCRIPT_TIMEOUT_MS = 200_000;

async function checkQuickstart() {
  const stdout = await runOnDevCluster(['get-started/quickstart.md']);
  expect(stdout.includes('"topics/quickstart-events"'), `the gateway did not list the topic:\n${stdout}`);
}

/** Gives each host of the production page a loopback address: `broker-2.example.com` becomes 127.0.22.2. */
function onLoopback(text: string) {
  const networks: Record<string, string> = { controller: '127.0.21.', broker: '127.0.22.', gateway: '127.0.23.' };
  return text.replaceAll(
    /(controller|broker|gateway)-(\d|\$\(\(.*?\)\))\.example\.com/g,
    (_, role: string, number: string) => {
      return `${networks[role]}${number}`;
    },
  );
}

async function checkProductionDeployment(note: Note) {
  const { cwd, output } = await rehearse({
    clusterFile: onLoopback(codeBlocks(PRODUCTION_PAGE, 'yaml')[0]!),
    script: onLoopback(
      [...productionCommands(), 'echo "killed $leader"', 'milena topic describe payments -o json'].join('\n'),
    ),
    timeoutMs: SCRIPT_TIMEOUT_MS,
  });
  const [killed, leader] = [/^killed (10[123])$/m, /^leaderId:? +(10[123])$/im].map((each) => capture(each, output));
  expect(killed !== leader, `controller ${killed} still leads:\n${output}`);
  expect(output.includes('first record'), `the record was not read after the failover:\n${output}`);
  const replicas = [...output.matchAll(/"replicas": ?\[([^\]]*)\]/g)].map(([, ids]) => ids!.split(',').length);
  expect(replicas.length > 0 && replicas.every((count) => count === 3), `a new topic lacks replicas:\n${output}`);
  const files = globSync(join(cwd, '{cluster,machines/*/etc/milena/*,machines/*/var/lib/milena/*}/**'));
  const exposed = files.filter((file) => (statSync(file).mode & 0o007) !== 0);
  expect(files.length > 0 && exposed.length === 0, `other users have access to: ${exposed.join(', ')}`);
  note(`leader changed from ${killed} to ${leader}`);
}

export async function run(note: Note) {
  const startedAtMs = Date.now();
  await checkQuickstart();
  note(`quickstart: ${Date.now() - startedAtMs} ms`);
  await checkProductionDeployment(note);
}
