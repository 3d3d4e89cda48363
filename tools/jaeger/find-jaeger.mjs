// Finds or builds a Jaeger with a UI.
import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { jaeger, jaegerUi, unmet } from '../conformance/harness/prerequisites.mjs';

/** The executables of Jaeger v2 and v1. */
const NAMES = ['jaeger', 'jaeger-all-in-one'];

/** Returns the `binary` of a Jaeger on the PATH, or else builds one and returns its `binary` and `staticFiles`. */
export async function findJaeger() {
  const directories = (process.env.PATH ?? '').split(delimiter).filter((directory) => directory !== '');
  const binary = NAMES.flatMap((name) => directories.map((directory) => join(directory, name))).find(existsSync);
  if (binary !== undefined) return { binary };
  if (!existsSync(jaeger()))
    console.error('Jaeger is not on the PATH. Building it with Go, which takes a few minutes the first time.');
  const problem = await unmet(['jaegerUi', 'jaeger']);
  if (problem === undefined) return { binary: jaeger(), staticFiles: jaegerUi() };
  throw new Error(
    `failed to build Jaeger (${problem}).\nDownload Jaeger from https://www.jaegertracing.io/download/, and put it ` +
      'on the PATH or run: npm run jaeger-demo -- --jaeger /path/to/jaeger',
  );
}
