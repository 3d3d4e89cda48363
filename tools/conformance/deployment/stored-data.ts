import { deepStrictEqual } from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Note } from '../harness/case-context.ts';
import { expect, run as runCommand, withDetails } from '../harness/process.ts';
import { AREAS } from '../harness/stored-data/areas.ts';
import { checkRestore } from '../harness/stored-data/areas/tiered-storage.ts';
import {
  metadataRecordTypes,
  newDirectory,
  startStoredCluster,
  VERSIONS,
  WRITTEN_MS,
} from '../harness/stored-data/stored-cluster.ts';

export const title =
  'a cluster starts on the stored data directory of every release, has all its data, and writes more';
export const needs = ['kcat', 'rawClient'];
export const tier = 'rotation';
export const timeoutMs = 600_000;
export const covers = ['proto/milena/metadata/', 'tools/conformance/harness/stored-data/'];

const READ_MS = WRITTEN_MS + 3_600_000;

async function checkArchive(archive: string) {
  const data = newDirectory();
  await runCommand('tar', ['-C', data, '--no-same-owner', '-xzf', join(VERSIONS, archive)]);
  const { areas, recordTypes }: { areas: Record<string, unknown>; recordTypes: Record<string, number> } = JSON.parse(
    readFileSync(join(data, 'stored.json'), 'utf8'),
  );
  deepStrictEqual(await metadataRecordTypes(data), recordTypes);
  // This comes first, because a cluster on the directory replaces the backup.
  await checkRestore(join(data, 'remote'), READ_MS);
  const stored = await startStoredCluster({ data, startMs: READ_MS });
  try {
    for (const [name, written] of Object.entries(areas)) await AREAS[name]!.check(stored, written);
  } finally {
    await stored.stop();
  }
  return `${Object.keys(areas).length} areas, ${Object.keys(recordTypes).length} types of metadata records`;
}

export async function run(note: Note) {
  const archives = readdirSync(VERSIONS);
  expect(archives.length > 0, `${VERSIONS} has no archive`);
  for (const archive of archives) {
    const checked = await checkArchive(archive).catch((error) => {
      throw withDetails(error, `in the data directory of ${archive}`);
    });
    note(`${archive}: ${checked}`);
  }
}
