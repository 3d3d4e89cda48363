// Checks that Milena works on the operating system, CPU and JavaScript runtime that runs this script:
//   node tools/smoke/smoke.mjs package DIRECTORY    milena-kafka, which must be installed there with kafkajs
//   node tools/smoke/smoke.mjs cluster MAIN         a cluster of processes; MAIN is dist/apps/milena/main.js
// It uses only built-in modules, no shell, and nothing else of the repository, so that it runs wherever Node 20 does.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { clusterSteps } from './cluster-steps.mjs';
import { packageSteps } from './package-steps.mjs';

const STEP_TIMEOUT_MS = 600_000;

const [, , what = '', path] = process.argv;
if (!['package', 'cluster'].includes(what) || path === undefined) {
  console.error('usage: smoke.mjs package DIRECTORY | cluster MAIN');
  process.exit(2);
}
const { bun, deno, node } = process.versions;
const runtime = (bun && `Bun ${bun}`) ?? (deno && `Deno ${deno}`) ?? `Node ${node}`;
const steps = Object.entries((what === 'package' ? packageSteps : clusterSteps)(resolve(path)));
let failed = 0;
for (const [name, step] of steps) {
  // The home directories of users have spaces and letters beyond ASCII.
  const directory = mkdtempSync(join(tmpdir(), 'milena smoke é-'));
  const began = performance.now();
  const timer = setTimeout(() => {
    console.log(`not ok: ${name}: no result after ${STEP_TIMEOUT_MS} ms`);
    process.exit(1);
  }, STEP_TIMEOUT_MS);
  try {
    await step(directory);
    // Windows fails here if a file is still open.
    rmSync(directory, { recursive: true, maxRetries: 5 });
    console.log(`ok: ${name} (${Math.round(performance.now() - began)} ms)`);
  } catch (error) {
    failed += 1;
    console.log(`not ok: ${name}; its files are in ${directory}\n`, error);
  }
  clearTimeout(timer);
}
console.log(`${runtime} on ${process.platform}-${process.arch}: ${steps.length - failed} passed, ${failed} failed`);
// After a success the process must end without help: nothing may be left running.
if (failed > 0) process.exit(1);
