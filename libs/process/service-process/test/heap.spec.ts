import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { buildSync } from 'esbuild';

/**
 * A program that allocates garbage until its heap is large, then idles until the heap is small, and prints the sizes.
 */
const BURST = `
  import { noMeter, silentLogger } from '@milena/platform';
  import { releaseIdleMemory } from './release-idle-memory';
  const MIB = 2 ** 20;
  const heapMib = () => process.memoryUsage().heapTotal / MIB;
  releaseIdleMemory({ logger: silentLogger, meter: noMeter }, 50);
  const rest = heapMib();
  let kept = [];
  while (heapMib() < rest + 60) for (let index = 0; index < 100_000; index += 1) kept[index] = { index };
  kept = [];
  const large = heapMib();
  const watch = setInterval(() => {
    if (heapMib() > rest + 20) return;
    clearInterval(watch);
    process.stdout.write(JSON.stringify({ rest, large, small: heapMib() }));
  }, 20);`;

async function outputOf(program: string): Promise<unknown> {
  const built = buildSync({
    stdin: { contents: program, resolveDir: join(__dirname, '..', 'src'), loader: 'ts' },
    bundle: true,
    write: false,
    platform: 'node',
    conditions: ['@milena/source'],
  });
  const child = spawn(process.execPath, ['-e', built.outputFiles[0]?.text ?? ''], {
    stdio: ['ignore', 'pipe', 'inherit'],
    timeout: 20_000,
    killSignal: 'SIGKILL',
  });
  let text = '';
  child.stdout.on('data', (chunk: Buffer) => (text += chunk.toString()));
  await once(child, 'close');
  return JSON.parse(text);
}

describe('the heap of a process', () => {
  it('is released after a burst, by a timer that does not keep the process alive', async () => {
    const { rest, large, small } = (await outputOf(BURST)) as { rest: number; large: number; small: number };
    expect(large).toBeGreaterThan(rest + 59);
    expect(small).toBeLessThan(rest + 20);
  });
});
