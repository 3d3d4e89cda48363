// Finds the conformance cases, tools/conformance/<area>/<behaviour>.ts, and validates what each one declares.
import { existsSync, globSync } from 'node:fs';
import { join } from 'node:path';
import type { CaseContext, Note } from '../harness/case-context.ts';
import { needsOfKind, type ClusterKind } from '../harness/cluster-kinds.ts';
import { root } from '../harness/cluster.ts';
import { PREREQUISITES, type Prerequisite } from '../harness/prerequisites.ts';

/** `core` runs in every CI gate, `affected` in the gate of a change near it, `full` only in `.ci/run full`. */
export const TIERS = ['core', 'affected', 'full'];

const directory = join(root, 'tools', 'conformance');

/** One case on one kind of cluster. */
export interface Case {
  /** `<area>/<behaviour>`, followed by `@<kind>` unless the kind is `quorum`. */
  name: string;
  /** Path of the module, relative to the repository. */
  file: string;
  kind: ClusterKind;
  title: string;
  /** One of {@link TIERS}. */
  tier: string;
  timeoutMs: number;
  /** Files and directories that the case tests, and that neither its imports nor the projects of its area lead to. */
  covers: string[];
  needs: Prerequisite[];
  /** A quiet case mostly waits, so it runs beside a busy one. */
  lane: 'busy' | 'quiet' | 'alone';
}

/** What the file of a case exports (docs/internals/testing.md). `findCases` checks it. */
export interface CaseModule extends Pick<Case, 'title' | 'tier' | 'timeoutMs' | 'needs'> {
  covers?: string[];
  clusterKinds?: ClusterKind[];
  gateClusterKinds?: ClusterKind[];
  isQuiet?: boolean;
  isAlone?: boolean;
  run(note: Note, context: CaseContext): unknown;
}

/** Returns every case, sorted by name. Throws if a declaration is missing or wrong. */
export async function findCases(): Promise<Case[]> {
  const files = globSync('*/*.ts', { cwd: directory, exclude: ['harness/*', 'runner/*'] }).sort();
  const modules: CaseModule[] = await Promise.all(files.map((file) => import(join(directory, file))));
  return files.flatMap((file, index) => casesOf(file, modules[index]!));
}

function casesOf(path: string, declared: CaseModule): Case[] {
  const file = `tools/conformance/${path}`;
  const { clusterKinds = ['quorum'], gateClusterKinds = clusterKinds.slice(0, 1) } = declared;
  const problem = findProblem({ ...declared, clusterKinds, gateClusterKinds });
  if (problem !== undefined) throw new Error(`${file}: ${problem}`);
  const { title, tier, timeoutMs, covers = [], needs, isQuiet, isAlone } = declared;
  return clusterKinds.map((kind) => ({
    name: path.replace(/\.ts$/, kind === 'quorum' ? '' : `@${kind}`),
    file,
    kind,
    title,
    tier: gateClusterKinds.includes(kind) ? tier : 'full',
    timeoutMs,
    covers,
    needs: [...needs, ...needsOfKind[kind]],
    lane: isQuiet ? 'quiet' : isAlone ? 'alone' : 'busy',
  }));
}

function findProblem({
  title,
  tier,
  timeoutMs,
  covers = [],
  needs,
  run,
  clusterKinds = [],
  gateClusterKinds,
}: CaseModule) {
  const isAmong = (values: readonly string[] | undefined, allowed: readonly string[]) =>
    Array.isArray(values) && values.every((value) => allowed.includes(value));
  const kinds = Object.keys(needsOfKind);
  if (typeof title !== 'string') return 'the case must export a `title`';
  if (typeof run !== 'function') return 'the case must export a `run` function';
  if (!isAmong(needs, PREREQUISITES)) return `\`needs\` must be a list of: ${PREREQUISITES.join(', ')}`;
  if (!isAmong(clusterKinds, kinds)) return `\`clusterKinds\` must be a list of: ${kinds.join(', ')}`;
  if (!isAmong(gateClusterKinds, clusterKinds)) return '`gateClusterKinds` must be a subset of `clusterKinds`';
  if (!TIERS.includes(tier)) return `\`tier\` must be one of ${TIERS.join(', ')}`;
  if (!(timeoutMs > 0)) return '`timeoutMs` must be a positive number';
  // After a rename, a stale path would silently stop selecting the case.
  const stale = covers.find((path) => !existsSync(join(root, path)));
  return stale === undefined ? undefined : `\`covers\` lists ${stale}, which does not exist`;
}
