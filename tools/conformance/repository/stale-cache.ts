// Changes files in a copy of the repository, and checks which Nx tasks run again. The compiler is real, because its
// declarations are inputs of the lint. The other tools are replaced by a script that only logs that it ran.
import {
  appendFileSync,
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { basename, join } from 'node:path';
import { root } from '../harness/cluster.ts';
import { expect, run as runCommand } from '../harness/process.ts';
import { temporaryDirectory } from '../harness/temporary-directory.ts';

export const title = 'a change runs the Nx tasks and rebuilds the bundles that depend on it, and no others';
export const needs = [];
export const tier = 'affected';
export const timeoutMs = 900_000;
export const covers = ['nx.json', 'project.json', 'tools/project.json', 'tools/nx/', 'tools/build/'];

const LEAF = 'libs/process/schema-registry-process';

/** Each change appends a line to a file. A task is `TARGET PATH`, or the command of a task of its own. */
const CHANGES = [
  {
    file: 'proto/milena/admin/v1/topic.proto',
    line: '// A comment.',
    runs: ['tools/generate/generate.ts --check', 'tools/check/proto-breaking.ts', 'test tools'],
    cached: ['test libs/core/raft', 'lint tools', 'tools/build/if-changed.ts broker'],
  },
  {
    file: 'libs/foundation/config-schema/src/keys/topic-throttle-keys.ts',
    line: "export const NEW_KEY = 'new.key';",
    runs: [
      'tools/generate/generate.ts --check',
      'test tools',
      'lint libs/server/broker-server',
      'test apps/milena',
      'test libs/server/mirror-coordinator',
      'tools/build/if-changed.ts broker',
    ],
    cached: ['test libs/foundation/bytes', 'tools/check/proto-breaking.ts'],
  },
  {
    file: 'libs/format/proto/src/gen/milena/admin/v1/topic_pb.ts',
    line: 'export const EDITED_BY_HAND = true;',
    runs: [
      'tools/generate/generate.ts --check',
      'typecheck apps/console',
      'test libs/server/gateway-server',
      'tools/build/if-changed.ts admin-gateway',
    ],
    cached: ['test libs/foundation/bytes'],
  },
  {
    file: 'docs/reference/metrics.md',
    line: 'A sentence.',
    runs: ['test apps/milena', 'tools/tidy/tidy.ts', 'format docs', 'tools/build/if-changed.ts admin-gateway'],
    cached: ['lint apps/milena', 'test libs/core/raft'],
  },
  {
    // Other READMEs are excluded from the inputs, but this one has a generated table.
    file: 'apps/milena-kafka/published/README.md',
    line: 'A sentence.',
    runs: ['tools/generate/generate.ts --check'],
    cached: ['test libs/core/raft'],
  },
  {
    // No declaration changes, so no other project is linted.
    file: `${LEAF}/src/index.ts`,
    line: 'void 0;',
    runs: [
      `typecheck ${LEAF}`,
      `lint ${LEAF}`,
      `format ${LEAF}`,
      `test ${LEAF}`,
      'test apps/milena',
      'tools/build/if-changed.ts schema-registry',
    ],
    cached: ['lint apps/milena', 'test libs/core/raft', 'tools/build/if-changed.ts broker'],
  },
];

/** Stands in for tools/runtime/exec.mjs, through which every task starts its tool. */
const LOGGING_EXEC = `// @ts-nocheck
import { execFileSync } from 'node:child_process';
import { appendFileSync, writeFileSync } from 'node:fs';
const [script, ...args] = process.argv.slice(2);
const batch = script === 'tools/nx/run-batch.ts' ? JSON.parse(args[0]) : undefined;
const tasks = batch?.paths.map((path) => batch.target + ' ' + path) ?? [[script, ...args].join(' ')];
appendFileSync('.milena/tasks', tasks.join('\\n') + '\\n');
if (batch?.target === 'typecheck') execFileSync(process.execPath, [script, ...args], { stdio: 'inherit' });
else if (batch !== undefined) writeFileSync(batch.directory + '/passed.json', JSON.stringify(batch.paths));
`;

async function copyRepository() {
  const copy = temporaryDirectory('milena-repository');
  const { stdout } = await runCommand('git', ['ls-files', '-co', '--exclude-standard'], { cwd: root });
  // The compiler's earlier output saves a minute, and the links in @milena are relative, so they lead into the copy.
  const more = ['dist/types', 'libs/format/proto/src/descriptor-set.js', 'node_modules/@milena'];
  for (const path of [...stdout.trim().split('\n'), ...more].filter((each) => existsSync(join(root, each))))
    cpSync(join(root, path), join(copy, path), { recursive: true, verbatimSymlinks: true });
  for (const name of readdirSync(join(root, 'node_modules')).filter((each) => each !== '@milena'))
    symlinkSync(join(root, 'node_modules', name), join(copy, 'node_modules', name));
  mkdirSync(join(copy, '.milena'));
  writeFileSync(join(copy, 'tools/runtime/exec.mjs'), LOGGING_EXEC);
  return copy;
}

/** Runs every cacheable target, and returns the tasks that were not taken from the cache. */
async function runTargets(cwd: string) {
  const log = join(cwd, '.milena', 'tasks');
  writeFileSync(log, '');
  const args = ['run-many', '-t', 'typecheck', 'lint', 'format', 'check', 'test', 'build'];
  const env = { NX_SKIP_NX_CACHE: undefined, NX_WORKSPACE_ROOT_PATH: cwd };
  const { code, stdout } = await runCommand('nx', args, { cwd, env, anyExit: true, timeoutMs: 600_000 });
  return { code, output: stdout.slice(-2_000), tasks: readFileSync(log, 'utf8').split('\n').slice(0, -1) };
}

async function checkBundles(cwd: string) {
  const build = async () => {
    const { stderr } = await runCommand(process.execPath, ['tools/build/if-changed.ts'], { cwd, timeoutMs: 300_000 });
    return [...stderr.matchAll(/built (\S+)\/main\.js/g)].map(([, path]) => basename(path!)).sort();
  };
  await build();
  appendFileSync(join(cwd, 'libs/server/share-coordinator/src/index.ts'), 'void 0;\n');
  const rebuilt = await build();
  expect(rebuilt.join() === 'broker,milena', `a change to the broker rebuilt: ${rebuilt.join(', ')}`);
}

export async function run() {
  const copy = await copyRepository();
  const first = await runTargets(copy);
  expect(first.code === 0, `the first run failed:\n${first.output}`);
  const { tasks: repeated } = await runTargets(copy);
  expect(repeated.length === 0, `without a change, these ran again: ${repeated.join(', ')}`);
  for (const { file, line, runs, cached } of CHANGES) {
    appendFileSync(join(copy, file), `${line}\n`);
    const { code, output, tasks } = await runTargets(copy);
    expect(code === 0, `the run after a change to ${file} failed:\n${output}`);
    for (const task of runs) expect(tasks.includes(task), `a change to ${file} did not run: ${task}`);
    for (const task of cached)
      expect(first.tasks.includes(task) && !tasks.includes(task), `a change to ${file} ran: ${task}`);
  }
  await checkBundles(copy);
  appendFileSync(join(copy, LEAF, 'src/index.ts'), "export const wrong: number = '';\n");
  for (const attempt of ['first', 'second'])
    expect((await runTargets(copy)).code !== 0, `the ${attempt} run with a type error passed`);
}
