// Bundles the specs and the simulation into one file, with all mutants compiled into the code under test.
import { globSync, readFileSync } from 'node:fs';
import { dirname, relative } from 'node:path';
import { bundleSimulation } from '../sim/bundle-simulation.ts';
import { withMutants, type Mutant } from './mutants.ts';
import { RULES, SIMULATED_RULES, SPECS } from './rules.ts';

const read = (path: string) => readFileSync(path, 'utf8');

/** Writes `outfile`, which declares the specs when it is loaded and exports `runSeed`; gives the mutants. */
export async function bundleTests(outfile: string, { simulationOnly }: { simulationOnly: boolean }) {
  const specs = simulationOnly ? [] : globSync(SPECS).sort();
  const rules = globSync(simulationOnly ? SIMULATED_RULES : RULES).filter((path) => !specs.includes(path));
  const mutants: Mutant[] = [];
  const sources = new Map<string, string>();
  for (const path of rules.sort()) sources.set(path, withMutants({ path, text: read(path) }, mutants));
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
  return mutants;
}
