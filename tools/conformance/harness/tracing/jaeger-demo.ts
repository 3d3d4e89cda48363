// Runs `npm run jaeger-demo` as a user does.
import { spawn } from 'node:child_process';
import { readdirSync, symlinkSync } from 'node:fs';
import { basename, delimiter, join } from 'node:path';
import { root } from '../cluster.ts';
import { capture, expect, until, withDetails } from '../process.ts';
import { reservePort } from '../properties.ts';
import { temporaryDirectory } from '../temporary-directory.ts';
import { findJaegerApi } from './jaeger-api.ts';

/** Whether a process, or with a negative id a process group, exists. */
function exists(pid: number) {
  try {
    return process.kill(pid, 0);
  } catch {
    return false;
  }
}

/** Waits until the trace that the banner links to has each of `names` as a service or as an operation. */
async function expectLinkedTrace(banner: string, name: string, names: string[]) {
  const link = capture(new RegExp(`^  ${name} +(http://\\S+/trace/\\w+)$`, 'm'), banner);
  const [url = '', id = ''] = link.split('/trace/');
  const api = await findJaegerApi(url);
  await until(`spans of ${names} at ${link}`, 20_000, async () => {
    const found = (await api?.trace(id))?.flatMap(({ service, operation }) => [service, operation]);
    return names.every((each) => found?.includes(each));
  });
}

/**
 * Runs `work({banner, port})` on a demo that has the Jaeger at `binary` on its PATH. Checks the demo's links before
 * that, and afterwards that Ctrl-C leaves nothing behind.
 */
export async function withDemo(binary: string, work: (demo: { banner: string; port: string }) => Promise<void>) {
  const bin = temporaryDirectory('milena-bin');
  const temporary = temporaryDirectory('milena-tmp');
  symlinkSync(binary, join(bin, basename(binary)));
  const port = `${await reservePort()}`;
  const child = spawn('npm', ['run', '--silent', 'jaeger-demo', '--', '--any-port', '--ui-port', port], {
    cwd: root,
    env: { ...process.env, PATH: `${bin}${delimiter}${process.env.PATH}`, TMPDIR: temporary },
    // Ctrl-C in a terminal signals an entire process group.
    detached: true,
  });
  const group = -Number(child.pid);
  let output = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk: Buffer) => (output += chunk));
  try {
    await until('the links', 100_000, () => output.includes('kill -9') || child.exitCode !== null);
    await expectLinkedTrace(output, 'election', ['BeginQuorumEpoch', 'activate']);
    await expectLinkedTrace(output, 'create-topic', ['gateway-201', 'controller-101', 'broker-1', 'shim-301']);
    await expectLinkedTrace(output, 'produce', ['broker-1', 'broker-2', 'broker-3']);
    await work({ banner: output, port });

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
