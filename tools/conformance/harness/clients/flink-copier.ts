// A Flink job in a process of its own; Java compiles the program as it starts.
import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { flinkClassPath } from '../prerequisites.ts';

const program = join(import.meta.dirname, 'CopyWithFlink.java');
const shownChars = 6_000;
/** Flink looks into classes of the runtime that modules hide. */
const opened = ['lang', 'util', 'net'].flatMap((name) => ['--add-opens', `java.base/java.${name}=ALL-UNNAMED`]);

/** Copies `input` to `output` until killed. A job started with the same `directory` resumes where this one stopped. */
export function startFlinkCopier({
  bootstrap,
  input,
  output,
  directory,
  strategy,
}: Record<'bootstrap' | 'input' | 'output' | 'directory' | 'strategy', string>) {
  const java = ['-Xmx512m', '-XX:TieredStopAtLevel=1', ...opened, '-cp', flinkClassPath(), program];
  const child = spawn('java', [...java, bootstrap, input, output, directory, strategy], {
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  let stderr = '';
  child.stderr.on('data', (chunk: Buffer) => (stderr = `${stderr}${chunk}`.slice(-shownChars)));
  return {
    hasEnded: () => child.exitCode !== null || child.signalCode !== null,
    output: () => stderr,
    kill: () => child.kill('SIGKILL'),
  };
}
