// `npm run check`: the static checks of the whole repository. `npm test` runs the specs.
// Two checks run at a time. A failed check prints its output, and no further check starts.
import { spawn } from 'node:child_process';
import { performance } from 'node:perf_hooks';

// The rule for layer boundaries reads the project graph that Nx has cached.
const withGraph = (command: string) => `nx show projects > /dev/null && ${command}`;
// One TypeScript program for all libs, in about 3 GB. With a program per lib, the lower layers are analysed many times.
const ONE_PROGRAM = '--parser-options projectService:false --parser-options project:tools/lint/tsconfig.libs.json';

// After the checks that take seconds, the longest come first, so that both workers end at about the same time.
// No check needs the output of another one: types are read from the sources.
const steps = Object.entries({
  tidy: 'node tools/tidy/tidy.ts',
  'buf breaking': 'node tools/check/proto-breaking.ts',
  'conformance cases': 'node tools/check/conformance-cases.ts',
  types: 'tsc -b --stopBuildOnErrors',
  'lint of libs': withGraph(`eslint libs ${ONE_PROGRAM} --max-warnings 0`),
  format: 'prettier --check --log-level warn .',
  'lint of apps': withGraph('eslint apps --max-warnings 0'),
  'types of tools': 'tsc -p tools',
  'lint of tools': 'eslint tools --max-warnings 0',
  'generated files': 'node tools/generate/generate.ts --check',
  'patches of planted bugs': 'node tools/sim/check-patches.ts',
  'unused code': 'knip --no-progress',
  'lint rules': withGraph('node tools/lint/planted.ts'),
});

function run([name, command]) {
  const started = performance.now();
  // Compute the project graph in this checkout, not in a daemon that another checkout started.
  const child = spawn(command, {
    shell: true,
    stdio: ['ignore', 'pipe', 'pipe'],
    env: { ...process.env, NX_DAEMON: 'false' },
  });
  const output = [];
  child.stdout.on('data', (chunk) => output.push(chunk));
  child.stderr.on('data', (chunk) => output.push(chunk));
  return new Promise((resolve) => {
    child.on('close', (code) => {
      const seconds = ((performance.now() - started) / 1000).toFixed(1);
      if (code !== 0) process.stdout.write(Buffer.concat(output));
      console.log(`${code === 0 ? 'ok    ' : 'FAILED'} ${name} (${seconds} s)`);
      resolve(code === 0);
    });
  });
}

async function worker(queue, outcomes) {
  while (queue.length > 0 && outcomes.every(Boolean)) outcomes.push(await run(queue.shift()));
}

const outcomes = [];
await Promise.all([worker(steps, outcomes), worker(steps, outcomes)]);
process.exit(outcomes.every(Boolean) ? 0 : 1);
