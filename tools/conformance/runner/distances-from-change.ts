// How close each conformance case is to a change, from its imports and from Nx's project graph.
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { root } from '../harness/cluster.ts';
import type { Case } from './find-cases.ts';
import { PROJECTS_OF_AREA } from './projects-of-area.ts';

/** Returns the paths that a file or a project's directory depends on directly. A directory ends with a slash. */
export type Dependencies = (path: string) => readonly string[];

/** The number of steps from `start` to the nearest path that is or contains a changed file; Infinity if there is none. */
export function distanceTo(changed: readonly string[], start: string, dependenciesOf: Dependencies): number {
  const distances = new Map([[start, 0]]);
  // A Map's iterator also visits what is added meanwhile, which makes this a breadth-first search.
  for (const [path, distance] of distances) {
    if (changed.some((file) => file.startsWith(path))) return distance;
    for (const next of dependenciesOf(path)) if (!distances.has(next)) distances.set(next, distance + 1);
  }
  return Infinity;
}

/**
 * Returns the distance of each case, by its file: 0 if the file changed; 1 for a change to a file that it imports, to
 * its `covers` or to a project of its area; 2 for what those depend on, and so on. Throws for an unknown area or project.
 */
export async function distancesFromChange(cases: readonly Case[], changed: readonly string[]) {
  const { createProjectGraphAsync } = await import('nx/src/devkit-exports.js');
  const { nodes, dependencies } = await createProjectGraphAsync();
  const directoryOf = (project: string) => {
    if (nodes[project] === undefined) throw new Error(`projects-of-area.ts names ${project}, which is no Nx project`);
    return `${nodes[project].data.root}/`;
  };
  const edges = new Map<string, string[]>();
  for (const project of Object.keys(nodes)) {
    const targets = (dependencies[project] ?? []).map(({ target }) => target).filter((target) => target in nodes);
    edges.set(directoryOf(project), targets.map(directoryOf));
  }
  for (const { file, name, covers } of cases) {
    const projects = PROJECTS_OF_AREA[dirname(name)];
    if (projects === undefined) throw new Error(`projects-of-area.ts lacks the area of ${name}`);
    edges.set(file, [...importsOf(file), ...covers, ...projects.map(directoryOf)]);
  }
  const dependenciesOf: Dependencies = (path) => {
    if (!edges.has(path)) edges.set(path, /^tools\/.*\.ts$/.test(path) ? importsOf(path) : []);
    return edges.get(path)!;
  };
  return new Map(cases.map(({ file }) => [file, distanceTo(changed, file, dependenciesOf)]));
}

function importsOf(file: string) {
  const imports = readFileSync(join(root, file), 'utf8').matchAll(/^(?:import|export|\}) .*?from '(\.[^']*)';$/gm);
  return [...imports].map(([, path]) => join(dirname(file), path!));
}
