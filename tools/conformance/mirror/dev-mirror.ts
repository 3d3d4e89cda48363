import { join } from 'node:path';
import { root, runMilena, startCluster } from '../harness/cluster.ts';
import { withDevBanner } from '../harness/dev-banner.ts';
import { capture, expect, run as runCommand, until } from '../harness/process.ts';
import { temporaryDirectory } from '../harness/temporary-directory.ts';

export const title =
  '`milena dev --mirror` copies the recent records of a secured cluster, and starts again without it';
export const needs = [];
export const tier = 'affected';
export const isQuiet = true;
export const timeoutMs = 240_000;

const heading = 'Watch the mirror, or make it writable';
const shell = async (command: string) => (await runCommand('sh', ['-c', command], { cwd: root })).stdout;

export async function run() {
  const data = temporaryDirectory('milena-conformance');
  const source = await startCluster({ controllers: 1, brokers: 1, secure: true });
  try {
    const config = join(source.data, 'security', 'admin.properties');
    const atSource = ['-b', source.bootstrap, '--command-config', config];
    for (const topic of ['orders', 'other']) await runMilena(['topic', 'create', topic, ...atSource]);
    await runMilena(['produce', 'orders', ...atSource], { input: 'old\n' });
    const since = new Date().toISOString();
    await runMilena(['produce', 'orders', ...atSource], { input: 'recent\n' });
    const mirror = ['--mirror', source.bootstrap, '--source-config', config, '--topics', 'ord.*', '--since', since];
    const options = ['--data', data, '--shims', '0', '--registries', '0', ...mirror];

    await withDevBanner(heading, options, async ([describe], banner) => {
      await until('the recent record', 60_000, async () => (await records(banner)) === '1 recent\n');
      const text = await shell(describe!);
      expect(/^orders +mirroring/m.test(text) && !/^other/m.test(text), `${describe} printed:\n${text}`);
    });
    await source.kill9('broker', source.ids('broker')[0]!);
    await withDevBanner(heading, options, async ([, failover], banner) => {
      const text = await shell(failover!);
      expect(/^orders +failed-over +unknown$/m.test(text), `${failover} printed:\n${text}`);
      await runMilena(['produce', 'orders', '-b', brokerIn(banner)], { input: 'local\n' });
      const found = await records(banner);
      expect(found === '1 recent\n2 local\n', `the topic has:\n${found}`);
    });
  } finally {
    await source.stop();
  }
}

const brokerIn = (banner: string) => capture(/Kafka +(\S+)/, banner);

async function records(banner: string) {
  const args = ['consume', 'orders', '-o', 'start', '-e', '--format', '%o %s\\n', '-b', brokerIn(banner)];
  return (await runMilena(args, { anyExit: true })).stdout;
}
