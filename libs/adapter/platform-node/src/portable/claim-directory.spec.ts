import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buildSync } from 'esbuild';
import { claimDirectory } from './claimed-disk';

const CONTAINER = ['--user', '--map-root-user', '--net', '--pid', '--fork', '--kill-child'];
const hasContainers = spawnSync('unshare', [...CONTAINER, 'flock', '--version']).status === 0;
const PROGRAM = `
  import net from 'node:net';
  import { claimDirectory } from './claimed-disk';
  const [dir, ...lacks] = process.argv.slice(1);
  if (lacks.includes('flock')) process.env.PATH = '/nonexistent';
  if (lacks.includes('sockets'))
    net.Server.prototype.listen = function () {
      process.nextTick(() => this.emit('error', Object.assign(new Error('listen'), { code: 'ENOTSUP' })));
      return this;
    };
  setInterval(() => {}, 1000);
  claimDirectory(dir).then((lock) => lock ? 'claimed' : 'in use', (error) => error.message).then((text) => process.stdout.write(text));`;

let root: string;
let dir: string;
let program: string;
const kills: (() => Promise<unknown>)[] = [];

beforeAll(() => {
  const stdin = { contents: PROGRAM, resolveDir: __dirname };
  const built = buildSync({
    stdin,
    bundle: true,
    minify: true,
    write: false,
    platform: 'node',
    conditions: ['@milena/source'],
  });
  program = built.outputFiles[0]!.text;
});

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'milena-claim-'));
  // The path is longer than the address of a socket may be.
  dir = join(root, 'd'.repeat(120));
});

afterEach(async () => {
  await Promise.all(kills.splice(0).map((kill) => kill()));
  rmSync(root, { recursive: true });
});

/** Claims `dir` from new network and pid namespaces, in which the mechanisms in `lacks` do not work. */
async function claimInContainer(...lacks: string[]) {
  const child = spawn('unshare', [...CONTAINER, process.execPath, '-e', program, dir, ...lacks]);
  const closed = once(child, 'close');
  const kill = () => (child.kill('SIGKILL'), closed);
  kills.push(kill);
  return { outcome: String(await once(child.stdout, 'data')), kill };
}

it('a directory can be claimed only once at a time, even through another path', async () => {
  const claim = await claimDirectory(dir);
  expect(await claimDirectory(`${dir}/.`)).toBeUndefined();
  claim!.release();
  (await claimDirectory(dir))!.release();
  expect(readdirSync(dir)).toEqual(['.lock']);
});

(hasContainers ? describe : describe.skip)('containers that share a directory', () => {
  it.each([
    ['', ''],
    ['flock', ''],
    ['', 'flock'],
    ['sockets', 'sockets'],
  ])(
    'exclude each other until the holder is killed, if one lacks "%s" and the other "%s"',
    async (first, second) => {
      const holder = await claimInContainer(first);
      expect([holder.outcome, (await claimInContainer(second)).outcome]).toEqual(['claimed', 'in use']);
      await holder.kill();
      expect((await claimInContainer(second)).outcome).toBe('claimed');
      expect(readdirSync(dir).length).toBeLessThanOrEqual(2);
    },
    60_000,
  );

  it('get at most one claim if they start together', async () => {
    const claims = await Promise.all([1, 2, 3, 4].map(() => claimInContainer('flock')));
    expect(claims.filter(({ outcome }) => outcome === 'in use').length).toBeGreaterThanOrEqual(3);
  }, 60_000);

  it('get an error if nothing can lock the directory', async () => {
    expect((await claimInContainer('flock', 'sockets')).outcome).toMatch(/^failed to lock .*install the program flock/);
  }, 60_000);
});
