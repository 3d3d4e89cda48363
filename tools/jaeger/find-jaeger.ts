// Finds a Jaeger with a UI: on the PATH, else in Docker, else by compiling it.
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { messageOf } from '../conformance/harness/message-of.ts';
import { buildJaeger, jaeger, jaegerUi, unmet } from '../conformance/harness/prerequisites.ts';
import { expect } from '../conformance/harness/process.ts';

/** The executables of Jaeger v2 and v1. */
const NAMES = ['jaeger', 'jaeger-all-in-one'];
/** The image of docker/compose.yaml. */
const IMAGE = 'jaegertracing/jaeger:2.15.0';
const PROGRESS_INTERVAL_MS = 10_000;
const ALTERNATIVES = `Download Jaeger from https://www.jaegertracing.io/download/, or install jaeger-all-in-one from
conda-forge. Then put it on the PATH, or run: npm run jaeger-demo -- --jaeger /path/to/jaeger`;

function onPath() {
  const directories = (process.env.PATH ?? '').split(delimiter).filter((directory) => directory !== '');
  const binary = NAMES.flatMap((name) => directories.map((directory) => join(directory, name))).find(existsSync);
  return binary === undefined ? undefined : { binary };
}

function inDocker() {
  const succeeds = (...args: string[]) => spawnSync('docker', args, { timeout: 20_000 }).status === 0;
  if (!succeeds('version')) {
    console.error('Jaeger is not on the PATH, and no Docker engine is reachable.');
    return undefined;
  }
  console.error(`Jaeger is not on the PATH. Running ${IMAGE} in Docker.`);
  if (succeeds('image', 'inspect', IMAGE)) return { image: IMAGE };
  return spawnSync('docker', ['pull', IMAGE], { stdio: 'inherit' }).status === 0 ? { image: IMAGE } : undefined;
}

async function compiled() {
  if (!existsSync(jaeger()))
    console.error(`Compiling Jaeger once, which takes 5 to 20 minutes. To save that time:\n${ALTERNATIVES}\n`);
  const startMs = performance.now();
  let step = "downloading Jaeger's UI";
  const report = () => console.error(`  ${Math.round((performance.now() - startMs) / 1000)} s: ${step}`);
  const timer = setInterval(report, PROGRESS_INTERVAL_MS);
  try {
    const problem = await unmet(['jaegerUi']);
    expect(problem === undefined, `${problem}`);
    await buildJaeger((current) => (step = current));
    return { binary: jaeger(), staticFiles: jaegerUi() };
  } catch (error) {
    throw new Error(`failed to build Jaeger: ${messageOf(error)}\n${ALTERNATIVES}`, { cause: error });
  } finally {
    clearInterval(timer);
  }
}

/** Returns the options of `launchJaeger`. */
export const findJaeger = async () => onPath() ?? inDocker() ?? compiled();
