import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buildBundles, Running } from '../../../apps/milena/test/dev-process.ts';

describe('the lab', () => {
  let dir: string;
  beforeAll(buildBundles);
  beforeEach(() => (dir = mkdtempSync(join(tmpdir(), 'milena-lab-spec-'))));
  afterEach(async () => {
    await running.stop();
    rmSync(dir, { recursive: true, force: true });
  });

  let running: Running;
  const lab = (...args: readonly string[]) => {
    const argv = [process.execPath, join(__dirname, 'run.ts'), '--data', dir, '--partitions', '3', ...args];
    running = Running.start(argv);
  };

  it('measures both modes, writes the chart, and cleans up', async () => {
    const plot = join(dir, 'lab.svg');
    lab('--experiment', 'topic-created', '-o', 'json', '--plot', plot);
    expect([await running.ended, running.stderr.match(/^lab: .*/m)]).toEqual([0, null]);
    const [zookeeper, kraft]: Record<string, unknown>[] = JSON.parse(running.stdout);
    const both = { experiment: 'topic-created', partitions: 3, completeMs: expect.any(Number) as number };
    expect(zookeeper).toMatchObject({ ...both, mode: 'zookeeper' });
    // The topic znode, its config and the parent of its partitions, plus a partition and a state znode per partition.
    // Each of the four multi requests also increments the controller's counter.
    expect(zookeeper?.['znodes']).toBe(2_003 + 4);
    expect(kraft).toMatchObject({ ...both, mode: 'kraft', znodes: 0 });
    expect(readFileSync(plot, 'utf8')).toMatch(/^<svg [^]*<circle class="kraft"[^]*<\/svg>\n$/);
    expect(readdirSync(dir)).toEqual(['lab.svg']);
  });

  it('kills its processes and removes their directories when it is interrupted', async () => {
    lab('--mode', 'kraft');
    await new Promise<void>((resolve) => {
      running.child.stderr?.on('data', () => running.stderr.includes('growing') && resolve());
    });
    running.child.kill('SIGINT');
    expect(await running.ended).toBe(1);
    expect(running.stderr).toContain('lab: the lab was interrupted before it finished\n');
    expect([readdirSync(dir), running.stdout]).toEqual([[], '']);
  });
});
