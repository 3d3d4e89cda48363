import { cpSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { loadavg } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import type { Note } from '../harness/case-context.ts';
import { root } from '../harness/cluster.ts';
import { codeBlocks } from '../harness/page-commands.ts';
import { pytestWheels } from '../harness/prerequisites.ts';
import { capture, expect, run as runCommand } from '../harness/process.ts';
import { temporaryDirectory } from '../harness/temporary-directory.ts';

export const title =
  "the wheel of milena-kafka installs in an empty virtual environment, and runs the manual's examples and three clients";
export const needs = ['pytestWheels'];
export const tier = 'affected';
export const timeoutMs = 900_000;
export const covers = ['tools/package/', 'docs/get-started/testing-with-pytest.md'];

const app = join(root, 'apps', 'milena-kafka-python');
const TIME_STARTS = `
import statistics, time
def timed():
    began = time.perf_counter()
    from milena_kafka import start_kafka
    with start_kafka(topics=["orders"]):
        return round(1000 * (time.perf_counter() - began))
first, *further = [timed() for _ in range(21)]
print(f"first cluster in {first} ms, further ones in {statistics.median(further)} ms (worst {max(further)})")
time.sleep(1)  # until the server has stored its compiled code
`;

/** Writes each Python block of the manual's page to a file of tests. */
function writeExamples(directory: string) {
  mkdirSync(directory);
  const blocks = codeBlocks('get-started/testing-with-pytest.md', 'python');
  // The first block is indented, as part of a list.
  const sources = blocks.map((block, index) => (index === 0 ? block.replaceAll('\n   ', '\n') : block));
  for (const [index, source] of sources.entries()) writeFileSync(join(directory, `test_${index}.py`), source);
  return sources;
}

async function runIn(cwd: string, note: Note) {
  await runCommand(process.execPath, [join(root, 'tools', 'package', 'python-wheel.ts'), cwd], {
    env: { PIP_NO_INDEX: '1', PIP_FIND_LINKS: pytestWheels() },
    timeoutMs: 300_000,
  });
  const wheel = join(cwd, readdirSync(cwd)[0]!);
  const { version }: { version: string } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  expect(wheel.includes(`milena_kafka-${version.split('-')[0]}`), `${wheel} does not have the version ${version}`);

  await runCommand('python3', ['-m', 'venv', 'venv'], { cwd, timeoutMs: 120_000 });
  const defaults = {
    XDG_CACHE_HOME: join(cwd, 'cache'),
    PATH: [dirname(process.execPath), process.env.PATH].join(delimiter),
  };
  /** Runs Python, expects its exit code, and returns what it printed. */
  async function python(args: string[], { env = {}, code = 0 } = {}) {
    const options = { cwd, env: { ...defaults, ...env }, anyExit: true, timeoutMs: 400_000 };
    const result = await runCommand(join(cwd, 'venv', 'bin', 'python'), args, options);
    expect(result.code === code, `python ${args.join(' ')}: exit ${result.code}\n${result.stdout}${result.stderr}`);
    return result.stdout.trim();
  }
  const install = (...packages: string[]) =>
    python(['-m', 'pip', 'install', '--no-index', '--find-links', pytestWheels(), ...packages]);
  const pytest = (args: string[], options?: { env?: NodeJS.ProcessEnv; code?: number }) =>
    python(['-m', 'pytest', '-q', '--strict-markers', '--basetemp=temporary', ...args], options);

  await install(wheel);
  for (const cache of ['without', 'with'])
    note(`${cache} compiled code: ${await python(['-c', TIME_STARTS])}, at a load of ${loadavg()[0]!.toFixed(1)}`);
  expect(readdirSync(join(cwd, 'cache', 'milena-kafka', version)).length === 1, 'the compiled code was not stored');

  const [example, ...others] = writeExamples(join(cwd, 'manual'));
  await install('pytest', 'confluent-kafka');
  await pytest(['manual/test_0.py']);
  writeFileSync(join(cwd, 'test_not_idempotent.py'), example!.replace('idempotence": True', 'idempotence": False'));
  capture(/(\['paid', 'paid'\])/, await pytest(['test_not_idempotent.py'], { code: 1 }));

  await install('aiokafka', 'kafka-python', 'pytest-asyncio', 'pytest-xdist', 'mypy');
  capture(new RegExp(`^(${others.length + 1}) passed`, 'm'), await pytest(['manual']));
  cpSync(join(app, 'test'), join(cwd, 'test'), { recursive: true });
  note(`the package's tests: ${capture(/^(\d+ passed.*)/m, await pytest(['-n', '2', 'test']))}`);
  // The tests get their types from the installed package, as a user's do.
  await python(['-m', 'mypy', '--strict', 'test']);

  await install(`${wheel}[node]`);
  await pytest(['manual/test_0.py'], { env: { PATH: join(cwd, 'venv', 'bin') } });
}

export const run = (note: Note) => runIn(temporaryDirectory('milena-python'), note);
