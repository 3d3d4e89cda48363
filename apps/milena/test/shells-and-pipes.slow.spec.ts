import { execFile, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { shellWord } from '@milena/model';
import { buildBundles, bundle, startDev, type Running } from './dev-process';

jest.setTimeout(180_000);

const MILENA = `${shellWord(process.execPath)} ${shellWord(bundle('milena'))}`;
const ESCAPE_GROUP = 'title\x1b]0;owned\x07';
const GROUPS = [
  'team$(touch${IFS}ran)',
  'old billing',
  "it's \\'; touch ran #",
  'eu:`touch ran` *',
  ESCAPE_GROUP,
  'say !! "$(touch ran)"',
  'twin$(touch ran)1',
  'twin$(touch ran)2',
];
/** bash is everywhere. zsh and fish are tested where they are installed. */
const SHELLS = [
  ['bash', 'bash --norc', `source <(${MILENA} completion bash); milena() { printf '%s\\n' "$@" >> words; }`],
  ['zsh', 'zsh -f', `source <(${MILENA} completion zsh); milena() { printf '%s\\n' "$@" >> words; }`],
  ['fish', 'fish -N', `${MILENA} completion fish | source; function milena; printf '%s\\n' $argv >> words; end`],
].filter(([shell = '']) => shell === 'bash' || spawnSync(shell, ['--version']).status === 0);

let dir: string;
let dev: Running;
let env: NodeJS.ProcessEnv;

/** Runs a bash script in which `milena` is defined. */
function sh(script: string) {
  return promisify(execFile)('bash', ['-c', `milena() { ${MILENA} "$@"; }; ${script}`], { cwd: dir, env });
}

/** Runs a command in a terminal, types `keys`, and returns what the terminal has received. */
async function inTerminal(command: string, keys = ''): Promise<string> {
  const running = promisify(execFile)('script', ['-qc', command, '/dev/null'], {
    cwd: dir,
    env: { ...env, NODE_OPTIONS: `--require ${join(dir, 'slow-machine.cjs')}` },
    timeout: 120_000,
  });
  running.child.stdin?.write(keys);
  return (await running).stdout;
}

beforeAll(buildBundles);
beforeAll(async () => {
  dir = mkdtempSync(join(tmpdir(), 'milena-shells-'));
  // Completion gives up on the cluster after a second, which a loaded machine may need.
  writeFileSync(
    join(dir, 'slow-machine.cjs'),
    'const set = setTimeout; setTimeout = (run, ms, ...rest) => set(run, ms === 1000 ? 30000 : ms, ...rest);',
  );
  const nodes = ['--gateways', '1', '--shims', '0', '--registries', '0'];
  const started = await startDev(join(dir, 'data'), ...nodes, '--set', 'group.initial.rebalance.delay.ms=0');
  dev = started.dev;
  env = {
    ...process.env,
    HOME: dir,
    TERM: 'xterm',
    TZ: 'America/Los_Angeles',
    MILENA_BOOTSTRAP_SERVER: started.ready.bootstrap,
    MILENA_ADMIN_SERVER: started.ready.admin,
  };
  await sh(`for n in 5 200000; do milena topic create t$n --partitions 1 && seq $n | milena produce t$n; done`);
  await Promise.all(GROUPS.map((group) => sh(`milena group reset-offsets ${shellWord(group)} t5 --to 1`)));
});
afterAll(async () => {
  await dev.stop();
  rmSync(dir, { recursive: true, force: true });
});

describe.each(SHELLS)('%s', (shell, command, setUp) => {
  it('completes the name of a group as one word, and runs no part of it', async () => {
    const typed = ['team', 'old', 'old\\ b', "'old b", 'it', 'eu:'];
    for (const file of ['words', 'ran']) rmSync(join(dir, file), { force: true });
    const lines = [setUp, ...typed.map((start) => `milena group describe ${start}\t`), 'exit'];
    await inTerminal(command, lines.map((line) => `${line}\n`).join(''));
    expect(existsSync(join(dir, 'ran'))).toBe(false);
    const expected = [0, 1, 1, 1, 2, 3].map((index) => `group\ndescribe\n${GROUPS[index]}\n`);
    expect(readFileSync(join(dir, 'words'), 'utf8')).toBe(expected.join(''));
  });

  it('reads what shellWord writes', async () => {
    const texts = [
      ...GROUPS.filter((group) => shell !== 'fish' || group !== ESCAPE_GROUP),
      '=ls',
      '~',
      '{a,b}',
      '',
      '\\',
    ];
    writeFileSync(join(dir, 'quoted'), `printf '%s\\n' ${texts.map(shellWord).join(' ')}\n`);
    expect((await sh(`${shell} quoted`)).stdout).toBe(`${texts.join('\n')}\n`);
  });
});

it('completes a name inside an open quote in bash, and runs no part of it', async () => {
  const [, command = '', setUp] = SHELLS[0] ?? [];
  const cases = [
    ['"te\t', 0],
    ['"team\t', 0],
    ['"team\\$\t', 0],
    ['team"\t', 0],
    ['"old\t', 1],
    ['"it\t', 2],
    ["'it\t", 2],
    ["it'\t", 2],
    ['"eu\t', 3],
    ['"say\t', 5],
    ["'say\t", 5],
    ['"tw\t2\t', 7],
    // Ctrl-B moves the cursor before the closing quote.
    ['"te"\x02\t', 0],
  ] as const;
  for (const file of ['words', 'ran']) rmSync(join(dir, file), { force: true });
  const lines = [setUp, ...cases.map(([keys]) => `milena group describe ${keys}`), 'exit'];
  // Ctrl-D ends a shell that still waits for a closing quote.
  await inTerminal(command, `${lines.join('\n')}\n\x04\x04`);
  expect(existsSync(join(dir, 'ran'))).toBe(false);
  const expected = cases.map(([, index]) => `group\ndescribe\n${GROUPS[index]}\n`);
  expect(readFileSync(join(dir, 'words'), 'utf8')).toBe(expected.join(''));
});

it('escapes a record for a terminal, and not for a pipe', async () => {
  await sh(`milena topic create escapes && echo ${shellWord(ESCAPE_GROUP)} | milena produce escapes`);
  expect(await inTerminal(`${MILENA} consume escapes --exit`)).toBe('title\\x1b]0;owned\\x07\r\n');
  expect((await sh('milena consume escapes --exit')).stdout).toBe(`${ESCAPE_GROUP}\n`);
});

it.each([
  'topic delete-records t5 --dry-run --before-time',
  'topic search t5 1 --since',
  'consume t5 --exit --offset',
  'group reset-offsets billing t5 --dry-run --to',
])('reads a time without a zone as UTC, and prints it: %s', async (command) => {
  expect((await sh(`milena ${command} 2024-03-10T12:00:00`)).stderr).toContain(' is 2024-03-10T12:00:00.000Z\n');
});

it('does not take a timestamp for an offset', async () => {
  await expect(sh('milena group reset-offsets billing t5 --to 1710072000000')).rejects.toMatchObject({
    code: 2,
    stdout: '',
    stderr: expect.stringContaining('beyond the end of every selected partition'),
  });
});

it.each([
  ['SIGINT', '--exit', 130],
  ['SIGTERM', '--count=200000', 143],
  ['SIGINT', '--raw', 0],
] as const)('exits after %s with %s with %d', async (signal, option, code) => {
  const child = spawn(process.execPath, [bundle('milena'), 'consume', 't200000', option], { env });
  await new Promise((resolve) => child.stdout.on('readable', resolve));
  child.kill(signal);
  expect((await once(child, 'exit'))[0]).toBe(code);
  child.stdout.destroy();
});

let groupCount = 0;

it.each([
  ['t5', '| head -1', 0, 1],
  ['t5', '--exit | head -1', 0, 1],
  ['t5', '--exit | { until read -t 0; do sleep 0.1; done; sleep 1; head -1; sleep 1; }', 0, 1],
  ['t200000', '| head -1', 0, 1],
  ['t200000', '| head -100000 > out', 80_000, 100_000],
  ['t5', '--count 2 | cat', 2, 2],
  ['t5', '--exit | while read; do sleep 0.3; done', 5, 5],
  ['t200000', '--exit | cat > out', 200_000, 200_000],
  ['t200000', '--exit > out', 200_000, 200_000],
])('commits only what was read: consume %s %s', async (topic, rest, least, most) => {
  const group = `reader-${(groupCount += 1)}`;
  const { stderr } = await sh(`milena consume ${topic} --group ${group} --timeout 60s ${rest}`);
  const { stdout } = await sh(`milena consume ${topic} --group ${group} --exit --count 1 --format %o`);
  const committed = Number(stdout || topic.slice(1));
  expect(committed).toBeGreaterThanOrEqual(least);
  expect(committed).toBeLessThanOrEqual(most);
  expect(stderr).toBe('');
});
