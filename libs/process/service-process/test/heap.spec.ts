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

/**
 * A program that is idle, then busy with objects that all survive, and then idle until its young generation has shrunk.
 * It prints the MiB that V8 has mapped for the young generation in these phases, and the gauge under load.
 */
const LOAD = `
  import { setTimeout as delay } from 'node:timers/promises';
  import { getHeapSpaceStatistics, setFlagsFromString } from 'node:v8';
  import { noMeter, silentLogger } from '@milena/platform';
  import { growYoungGenerationUnderLoad } from './grow-young-generation';
  import { releaseIdleMemory } from './release-idle-memory';
  const MIB = 2 ** 20;
  const youngMib = () => getHeapSpaceStatistics().find((space) => space.space_name === 'new_space').space_size / MIB;
  async function main() {
    let readGauge;
    await delay(1);
    const meter = { ...noMeter, gauge: (name, help, read) => (readGauge = read) };
    growYoungGenerationUnderLoad({ bytesMax: 16 * MIB, meter }, 200);
    releaseIdleMemory({ logger: silentLogger, meter: noMeter }, 200);
    await delay(500);
    const idle = youngMib();
    let busy = 0;
    let gauge = 0;
    for (let turnsLeft = 30; turnsLeft > 0; await delay(0)) {
      Array.from({ length: 200_000 }, (_, index) => ({ index }));
      busy = Math.max(busy, youngMib());
      gauge = Math.max(gauge, Math.round(readGauge() / MIB));
      if (gauge > 2) turnsLeft -= 1;
    }
    while (youngMib() > 2) await delay(50);
    process.stdout.write(JSON.stringify({ idle, busy, gauge }));
  }
  setFlagsFromString('--semi-space-growth-factor=1');
  main();`;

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

  it('has a young generation that grows to its limit under load, and only under load', async () => {
    const { idle, busy, gauge } = (await outputOf(LOAD)) as { idle: number; busy: number; gauge: number };
    expect(idle).toBeLessThanOrEqual(2);
    // V8 counts some pages beyond the capacity. A step of growth at least doubles it.
    for (const mib of [gauge, busy]) {
      expect(mib).toBeGreaterThan(16 / 2);
      expect(mib).toBeLessThan(16 * 2);
    }
  });
});
