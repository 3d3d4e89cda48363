// `npm run check`: the static checks of the whole repository. `npm test` runs the specs.
// Two checks run at a time. A failed check prints its output, and no further check starts.
import { spawn } from 'node:child_process';
import { performance } from 'node:perf_hooks';

const lowerLayers = ['foundation', 'format', 'core', 'engine', 'adapter'].map((layer) => `libs/${layer}`);

const steps = Object.entries({
  types: 'tsc -b --stopBuildOnErrors',
  tidy: 'node tools/tidy/tidy.mjs',
  'unused code': 'knip --no-progress',
  'buf breaking': 'node tools/check/proto-breaking.mjs',
  'generated files': 'node tools/generate/generate.mjs --check',
  'conformance cases': 'node tools/check/conformance-cases.mjs',
  'patches of planted bugs': 'node tools/sim/check-patches.mjs',
  'types of tools': 'tsc -p tools',
  format: 'prettier --check --log-level warn .',
  // The rule for layer boundaries reads the project graph that Nx has cached.
  // One process for all libs would need the entire 4 GB heap for the type information of their projects.
  lint: [
    'nx show projects > /dev/null',
    `eslint ${lowerLayers.join(' ')} --max-warnings 0`,
    `eslint libs apps ${lowerLayers.map((layer) => `--ignore-pattern '${layer}/**'`).join(' ')} --max-warnings 0`,
    'node tools/lint/planted.mjs',
  ].join(' && '),
  'lint of tools': 'eslint tools --max-warnings 0',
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
