import { join } from 'node:path';
import type { Note } from '../harness/case-context.ts';
import { milenaJson, root } from '../harness/cluster.ts';
import { jaeger } from '../harness/prerequisites.ts';
import { capture, expect, run as runCommand } from '../harness/process.ts';
import { reservePort } from '../harness/properties.ts';
import { withDemo } from '../harness/tracing/jaeger-demo.ts';

export const title =
  '`npm run jaeger-demo` prints links to the first traces and the leader, and Ctrl-C leaves nothing running';
export const needs = ['jaeger'];
export const tier = 'affected';
export const timeoutMs = 180_000;
export const covers = ['tools/jaeger/'];

const demo = join(root, 'tools', 'jaeger', 'demo.ts');

async function expectLeader(banner: string) {
  const named = capture(/kill -9 \d+ +# controller (\d+), the leader/, banner);
  const at = ['--bootstrap-controller', capture(/--bootstrap-controller (\S+)/, banner)];
  const { leaderId } = await milenaJson('quorum', 'describe', ...at);
  expect(named === `${leaderId}`, `the demo names controller ${named} as the leader, but ${leaderId} leads`);
}

async function expectFailure(args: readonly string[], message: string) {
  const { code, stderr } = await runCommand(process.execPath, [demo, ...args], { anyExit: true });
  expect(code === 1 && stderr.includes(message), `expected exit code 1 and "${message}", got ${code}: ${stderr}`);
}

export async function run(note: Note) {
  const missing = ['--ui-port', `${await reservePort()}`, '--jaeger', join(root, 'missing')];
  await expectFailure(missing, 'failed to run Jaeger at');
  await withDemo(jaeger(), async ({ banner, port }) => {
    await expectLeader(banner);
    await expectFailure(['--ui-port', port], `port ${port} is in use`);
    note(capture(/(First traces:.*?)\n\n/s, banner));
  });
}
