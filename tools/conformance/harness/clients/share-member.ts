// Runs a Java share consumer in its own process and records the records that it receives and accepts.
import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { kafkaClassPath } from '../prerequisites.ts';
import { expect, until } from '../process.ts';

const endsWithinMs = 30_000;
const words = /^(given|accepted|failed) (\d+) (\d+) (.*)$/;

export type ShareMember = ReturnType<typeof startShareMember>;

/** `events` grows with `{ what, atMs, deliveries, value }`. */
export function startShareMember({ bootstrap, topic, group }: { bootstrap: string; topic: string; group: string }) {
  const java = ['-Xmx256m', '-XX:TieredStopAtLevel=1', '-cp', kafkaClassPath()];
  const program = join(import.meta.dirname, 'ShareMember.java');
  const child = spawn('java', [...java, program, bootstrap, topic, group], { stdio: ['ignore', 'pipe', 'pipe'] });
  const events: { what: string; atMs: number; deliveries: number; value: string }[] = [];
  const member = { events, output: '', stop, kill: () => child.kill('SIGKILL') };
  const complain = (line: string) => (member.output = `${member.output}${line}\n`.slice(-3_000));
  createInterface({ input: child.stderr }).on('line', complain);
  createInterface({ input: child.stdout }).on('line', (line) => {
    const [, what, atMs, deliveries, value] = words.exec(line) ?? [];
    if (what === undefined) complain(line);
    else member.events.push({ what, atMs: Number(atMs), deliveries: Number(deliveries), value: value! });
  });

  async function stop() {
    child.kill('SIGTERM');
    await until('a member of a share group to end', endsWithinMs, () => child.exitCode !== null);
    expect(child.exitCode === 0 || child.exitCode === 143, `a member ended with ${child.exitCode}:\n${member.output}`);
  }

  return member;
}
