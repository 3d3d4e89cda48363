import { deepStrictEqual } from 'node:assert';
import { readdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import type { Note, CaseContext } from '../harness/case-context.ts';
import type { CliOutputs } from '../harness/clients/cli-outputs.ts';
import { produceLines, readAll } from '../harness/clients/kcat.ts';
import { createTopic, milenaJson, runMilena, type Cluster } from '../harness/cluster.ts';
import { expect, until } from '../harness/process.ts';
import { fetchFrom } from '../harness/secured/client-security.ts';

export const title = 'stray directories show in health and metrics, and deleting them never touches a live replica';
export const needs = ['kcat'];
export const clusterKinds = ['quorum', 'secured'];
export const tier = 'affected';
export const timeoutMs = 240_000;

const WAIT_MS = 60_000;
const RECORDS = 1_000;
const LINK = `live-0.${'a'.repeat(32)}-stray`;

const cli = (...args: string[]) => runMilena(args, { anyExit: true });

/** Waits until the health report has exactly these findings, and returns them. */
function untilFindings(gateway: string[], codes: readonly string[]) {
  return until(`the findings [${codes}]`, WAIT_MS, async () => {
    const { stdout } = await cli('cluster', 'health', ...gateway, '-o', 'json');
    const health: CliOutputs['cluster health'] | undefined = stdout === '' ? undefined : JSON.parse(stdout);
    const findings = health?.findings;
    return `${findings?.map(({ code }) => code)}` === `${codes}` && findings;
  });
}

/** Leaves broker 1 with a stray of the topic `gone`, and with a symbolic link to a live replica that looks like one. */
async function makeStrays(cluster: Cluster, logDirectory: string) {
  for (const topic of ['gone', 'live']) {
    await createTopic(cluster.bootstrap, topic, { partitions: 1, replicas: 2 });
    await produceLines(cluster.bootstrap, topic, `${'x'.repeat(99)}\n`.repeat(RECORDS));
  }
  await cluster.terminate('broker', 1, WAIT_MS);
  await milenaJson('topic', 'delete', 'gone', '-b', cluster.bootstrap);
  symlinkSync('live-0', join(logDirectory, LINK));
  cluster.restart('broker', 1);
  await cluster.isReady('broker', 1, WAIT_MS);
}

export async function run(_note: Note, { startCluster }: CaseContext) {
  const cluster = await startCluster({ controllers: 1, brokers: 2, gateways: 1, readyWithinMs: 2 * WAIT_MS });
  const gateway = ['--admin-server', cluster.listener('gateway', cluster.ids('gateway')[0]!, 'GRPC')];
  try {
    const { path } = (await milenaJson('broker', 'log-dirs', '1', ...gateway))[0]!;
    await makeStrays(cluster, path);
    const { problem } = (await untilFindings(gateway, ['STRAY_DIRECTORIES']))[0]!;
    expect(/^2 stray partition directories use [\d.]+ kB on broker 1\./.test(problem), problem);
    const metrics = await (await fetchFrom(cluster.monitor('broker', 1), '/metrics')).text();
    expect(/^milena_disk_stray_directories\{.*\} 2$/m.test(metrics), 'the metric does not count two directories');
    const stray = (await milenaJson('broker', 'strays', ...gateway))[0]!;
    expect(stray.directory.startsWith('gone-0.') && Number(stray.sizeBytes) > 99 * RECORDS, JSON.stringify(stray));

    const liveFiles = readdirSync(join(path, 'live-0'));
    for (const name of ['live-0', '..', `${stray.directory}/../live-0`]) {
      const { code, stderr } = await cli('broker', 'delete-strays', '1', stray.directory, name, ...gateway);
      expect(code !== 0 && /LOG_DIR_NOT_FOUND|without a path/.test(stderr), `deleting ${name}: ${code}, ${stderr}`);
    }
    await milenaJson('broker', 'delete-strays', '1', '--all', '--dry-run', ...gateway);
    const onDisk = () => readdirSync(path).filter((name) => name.endsWith('-stray'));
    deepStrictEqual(onDisk().sort(), [stray.directory, LINK]);

    await milenaJson('broker', 'delete-strays', '1', '--all', ...gateway);
    deepStrictEqual(onDisk(), []);
    deepStrictEqual(readdirSync(join(path, 'live-0')), liveFiles);
    await untilFindings(gateway, []);
    deepStrictEqual((await readAll(cluster.bootstrap, 'live')).length, RECORDS);
  } finally {
    await cluster.stop();
  }
}
