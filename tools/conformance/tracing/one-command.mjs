import { spawn } from 'node:child_process';
import { mkdtempSync, readdirSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { milenaJson, root } from '../harness/cluster.mjs';
import { jaeger } from '../harness/prerequisites.mjs';
import { capture, expect, run as runCommand, until, withDetails } from '../harness/process.mjs';
import { reservePort } from '../harness/properties.mjs';

export const title =
  '`npm run jaeger-demo` prints links to the first traces and the leader, and Ctrl-C leaves nothing running';
export const needs = ['jaeger'];
export const tier = 'rotation';
export const timeoutMs = 180_000;
export const covers = ['tools/jaeger/'];

const demo = join(root, 'tools', 'jaeger', 'demo.mjs');

/** Whether a process, or with a negative id a process group, exists. */
function exists(pid) {
  try {
    return process.kill(pid, 0);
  } catch {
    return false;
  }
}

async function expectLinkedTrace(banner, name, services) {
  const link = capture(new RegExp(`^  ${name} +(http://\\S+/trace/\\w+)$`, 'm'), banner);
  await until(`spans of ${services} at ${link}`, 20_000, async () => {
    const trace = await (await fetch(link.replace('/trace/', '/api/traces/'))).text();
    return services.every((service) => trace.includes(`"serviceName":"${service}"`));
  });
}

async function expectLeader(banner) {
  const named = capture(/kill -9 \d+ +# controller (\d+), the leader/, banner);
  const at = ['--bootstrap-controller', capture(/--bootstrap-controller (\S+)/, banner)];
  const { leaderId } = await milenaJson('quorum', 'describe', ...at);
  expect(named === `${leaderId}`, `the demo names controller ${named} as the leader, but ${leaderId} leads`);
}

async function expectFailure(args, message) {
  const { code, stderr } = await runCommand(process.execPath, [demo, ...args], { anyExit: true });
  expect(code === 1 && stderr.includes(message), `expected exit code 1 and "${message}", got ${code}: ${stderr}`);
}

export async function run(note) {
  const [bin, temporary] = ['bin', 'tmp'].map((name) => mkdtempSync(join(tmpdir(), `milena-${name}-`)));
  symlinkSync(jaeger(), join(bin, 'jaeger'));
  const port = `${await reservePort()}`;
  await expectFailure(['--ui-port', port, '--jaeger', join(bin, 'missing')], 'failed to run Jaeger at');
  const child = spawn('npm', ['run', '--silent', 'jaeger-demo', '--', '--any-port', '--ui-port', port], {
    cwd: root,
    env: { ...process.env, PATH: `${bin}${delimiter}${process.env.PATH}`, TMPDIR: temporary },
    // Ctrl-C in a terminal signals an entire process group.
    detached: true,
  });
  const group = -Number(child.pid);
  let output = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk) => (output += chunk));
  try {
    await until('the links', 100_000, () => output.includes('kill -9') || child.exitCode !== null);
    await expectLinkedTrace(output, 'create-topic', ['gateway-201', 'controller-101', 'broker-1', 'shim-301']);
    await expectLinkedTrace(output, 'produce', ['broker-1', 'broker-2', 'broker-3']);
    await expectLeader(output);
    await expectFailure(['--ui-port', port], `port ${port} is in use`);
    note(capture(/(First traces:.*?)\n\n/s, output));

    process.kill(group, 'SIGINT');
    const controllers = [...output.matchAll(/kill -9 (\d+)/g)].map(([, pid]) => Number(pid));
    await until('every process to exit', 40_000, () => ![group, ...controllers].some(exists));
    expect(!(await fetch(`http://127.0.0.1:${port}`).catch(() => undefined)), 'Jaeger is still running');
    const left = readdirSync(temporary).filter((name) => name.startsWith('milena-jaeger-demo-'));
    expect(left.length === 0, `the data directory ${left} was not deleted`);
  } catch (error) {
    throw withDetails(error, output);
  } finally {
    if (exists(group)) process.kill(group, 'SIGTERM');
  }
}
