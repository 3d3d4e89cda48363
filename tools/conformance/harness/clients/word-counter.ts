// One instance of a Kafka Streams application in a process of its own; Java compiles the program as it starts.
import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { streamsClassPath } from '../prerequisites.ts';
import { expect, until } from '../process.ts';

const program = join(import.meta.dirname, 'CountWords.java');
const shownChars = 6_000;

/** Starts an instance that keeps its stores in `directory`; `protocol` is `classic` or `streams`. */
export function startWordCounter({
  bootstrap,
  protocol,
  application,
  directory,
}: Record<'bootstrap' | 'protocol' | 'application' | 'directory', string>) {
  const java = ['-Xmx256m', '-XX:TieredStopAtLevel=1', '-cp', streamsClassPath(), program];
  const child = spawn('java', [...java, bootstrap, protocol, application, directory], { stdio: 'pipe' });
  const hasEnded = () => child.exitCode !== null || child.signalCode !== null;
  let state = '';
  let output = '';
  child.stdin.on('error', () => {}); // the process exited; its stderr has the reason
  createInterface({ input: child.stdout }).on('line', (line) => (state = line));
  child.stderr.on('data', (chunk: Buffer) => (output = `${output}${chunk}`.slice(-shownChars)));
  return {
    describe: () => `${state} ${child.exitCode ?? child.signalCode ?? ''}\n${output}`,
    /** Resolves when the instance has restored all its tasks and is RUNNING. */
    isRunning: () =>
      until('Kafka Streams to run', 120_000, () => {
        expect(!hasEnded() && state !== 'ERROR', 'Kafka Streams has ended');
        return state === 'RUNNING';
      }),
    /** Shuts the instance down cleanly, so that it hands over its tasks. */
    async stop() {
      child.stdin.end();
      await until('Kafka Streams to end', 30_000, hasEnded);
      expect(child.exitCode === 0, `Kafka Streams ended with ${child.exitCode ?? child.signalCode}`);
    },
    kill: () => child.kill('SIGKILL'),
  };
}
