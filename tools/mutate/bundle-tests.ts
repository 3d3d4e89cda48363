// Bundles the specs of a suite and the simulation into one file, with all mutants compiled into the code under test.
import { globSync, readFileSync } from 'node:fs';
import { dirname, relative } from 'node:path';
import { bundleSimulation } from '../sim/bundle-simulation.ts';
import { withMutants, type Mutant } from './mutants.ts';
import type { Suite } from './rules.ts';

/** A suite with its mutants. */
export interface MutatedSuite extends Suite {
  mutants: Mutant[];
  /** The text of each file of the rules, with the mutants in it, by path. */
  sources: ReadonlyMap<string, string>;
}

const read = (path: string) => readFileSync(path, 'utf8');

/** Finds the mutants of a suite's rules. */
export function mutateSuite(suite: Suite): MutatedSuite {
  const rules = globSync(suite.rules).filter((path) => !path.endsWith('.spec.ts'));
  const mutants: Mutant[] = [];
  const sources = new Map(rules.sort().map((path) => [path, withMutants({ path, text: read(path) }, mutants)]));
  return { ...suite, mutants, sources };
}

/** Writes `outfile`, which declares the specs when it is loaded and exports `runSeed`. */
export async function bundleTests(outfile: string, suite: MutatedSuite) {
  const specs = globSync(suite.specs).sort();
  const sources = new Map(suite.sources);
  for (const path of specs) sources.set(path, read(path).replaceAll('__dirname', JSON.stringify(dirname(path))));
  const load = ({ path }: { path: string }) => {
    const contents = sources.get(relative('.', path));
    return contents === undefined ? undefined : { contents, loader: 'ts' as const };
  };
  const entry = [...specs.map((path) => `import './${path}';`), "export { runSeed } from '@milena/simulation';"];
  await bundleSimulation(outfile, {
    entryPoints: [],
    stdin: { contents: entry.join('\n'), resolveDir: process.cwd() },
    plugins: [{ name: 'mutants', setup: (build) => build.onLoad({ filter: /\.ts$/ }, load) }],
    sourcemap: false,
  });
}
