import { deepStrictEqual, equal } from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { basename } from 'node:path';
import { root } from '../harness/cluster.ts';
import { run as runCommand } from '../harness/process.ts';
import { archivePath, ARCHIVES, ARCHIVES_DIRECTORY } from '../harness/stored-data/archives.ts';

export const title = 'every archive of stored data is still the one that was first committed';
export const needs = [];
export const tier = 'core';
export const timeoutMs = 120_000;

const ADVICE = 'Restore it: users have such data. If it no longer opens, write a migration.';

const git = async (...args: string[]) => (await runCommand('git', args, { cwd: root })).stdout;

export async function run() {
  const listed = Object.keys(ARCHIVES).map((commit) => basename(archivePath(commit)));
  deepStrictEqual(readdirSync(ARCHIVES_DIRECTORY).sort(), listed.sort());
  // A shallow clone has only the checksums. The history also notices an archive that was replaced with its checksum.
  for (const [commit, { sha256 }] of Object.entries(ARCHIVES)) {
    const hash = createHash('sha256').update(readFileSync(archivePath(commit)));
    equal(hash.digest('hex'), sha256, `The archive of ${commit} has another checksum. ${ADVICE}`);
  }
  const options = ['--raw', '--no-abbrev', '--no-renames', '--diff-filter=A', '--format=', '--reverse'];
  const additions = (await git('log', ...options, '--', ARCHIVES_DIRECTORY)).matchAll(/(?<blob>\w+) A\t(?<path>.+)/g);
  for (const [path, [first]] of Map.groupBy(additions, ({ groups }) => groups!.path!)) {
    const blob = listed.includes(basename(path)) ? (await git('hash-object', path)).trim() : undefined;
    equal(blob, first!.groups!.blob, `${path} was replaced or deleted. ${ADVICE}`);
  }
}
