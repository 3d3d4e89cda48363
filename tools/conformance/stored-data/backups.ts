import { join } from 'node:path';
import type { Note } from '../harness/case-context.ts';
import { ARCHIVES, capabilitiesOf } from '../harness/stored-data/archives.ts';
import { checkRestore } from '../harness/stored-data/areas/tiered-storage.ts';
import { withEachCluster } from '../harness/stored-data/check-archives.ts';

export const title = 'a new cluster restores each archived backup with all that it contains';
export const needs = ['kcat', 'rawClient'];
export const tier = 'core';
export const timeoutMs = 900_000;

export function run(note: Note) {
  const commits = Object.keys(ARCHIVES).filter((commit) => capabilitiesOf(commit, 'kraft').includes('tieredStorage'));
  return withEachCluster(commits, 'kraft-killed', async (commit, data) => {
    await checkRestore(join(data, 'remote'), capabilitiesOf(commit, 'kraft'));
    note(`${commit}: restored`);
  });
}
