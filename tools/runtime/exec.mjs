// Runs one of the project's commands under the pinned Node, installing first what is missing:
//   node tools/runtime/exec.mjs tools/start/start.ts --json      a script
//   node tools/runtime/exec.mjs jest --runInBand                  a binary of node_modules/.bin
//   node tools/runtime/exec.mjs --omit-dev SCRIPT                 a script that needs no devDependencies
// Signals pass through, and the command's exit code is ours.
import { spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { updateDescriptorSet } from '../build/descriptor-set.mjs';
import { bootstrap, root, runtimeEnvironment, runtimeNode } from './bootstrap.mjs';

const omitsDev = process.argv[2] === '--omit-dev';
bootstrap({ omitsDev });
// The command still runs: it may be `npm run generate`, which repairs the generated code after a merge conflict.
await updateDescriptorSet().catch((/** @type {Error} */ error) =>
  console.error(`milena: failed to build the descriptor set: ${error.message}`),
);
const [command = '', ...args] = process.argv.slice(omitsDev ? 3 : 2);
const script = /\.[cm]?[jt]s$/.test(command) ? command : join('node_modules', '.bin', command);
if (command === '' || !existsSync(join(root, script))) {
  console.error(`milena: no such command: ${command}`);
  process.exit(2);
}
const child = spawn(runtimeNode(), [script, ...args], { cwd: root, stdio: 'inherit', env: runtimeEnvironment() });
for (const signal of /** @type {const} */ (['SIGINT', 'SIGTERM', 'SIGHUP']))
  process.on(signal, () => child.kill(signal));
child.on('exit', (code, signal) => process.exit(code ?? (signal === 'SIGINT' ? 130 : 143)));
