// Opens one of the four clusters of every archive with the current build.
import { deepStrictEqual } from 'node:assert/strict';
import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { Note } from '../case-context.ts';
import { run, withDetails } from '../process.ts';
import { archivePath, ARCHIVES, capabilitiesOf, type Mode, type Shutdown } from './archives.ts';
import { AREAS } from './areas.ts';
import { metadataRecordTypes } from './metadata-record-types.ts';
import { newDirectory, READ_MS, startStoredCluster } from './stored-cluster.ts';

/** Calls `check` for each commit with a copy of its cluster `name`. They run side by side, because they mostly wait. */
export async function withEachCluster(
  commits: readonly string[],
  name: `${Mode}-${Shutdown}`,
  check: (commit: string, data: string) => Promise<void>,
) {
  const checks = commits.map(async (commit) => {
    const data = newDirectory();
    try {
      const options = ['--no-same-owner', '--strip-components=2'];
      await run('tar', ['-C', data, ...options, '-xzf', archivePath(commit), `./${name}`]);
      await check(commit, data);
    } catch (error) {
      throw withDetails(error, `in ${name} of ${commit}`);
    } finally {
      rmSync(data, { recursive: true, force: true });
    }
  });
  const errors = (await Promise.allSettled(checks)).flatMap((each) =>
    each.status === 'rejected' ? [each.reason] : [],
  );
  if (errors.length > 0) throw new Error(errors.map((error: Error) => error.stack).join('\n\n'));
}

export function checkArchives(note: Note, mode: Mode, shutdown: Shutdown) {
  return withEachCluster(Object.keys(ARCHIVES), `${mode}-${shutdown}`, async (commit, data) => {
    const { areas, recordTypes }: { areas: Record<string, unknown>; recordTypes: Record<string, number> } = JSON.parse(
      readFileSync(join(data, 'stored.json'), 'utf8'),
    );
    if (mode === 'kraft') deepStrictEqual(await metadataRecordTypes(data), recordTypes);
    for (const [name, written] of Object.entries(areas)) await AREAS[name]!.prepare?.(written);
    const stored = await startStoredCluster({
      data,
      mode,
      capabilities: capabilitiesOf(commit, mode),
      startMs: READ_MS,
    });
    try {
      await stored.startBroker(2);
      await stored.untilInSync();
      for (const [name, written] of Object.entries(areas)) await AREAS[name]!.check(stored, written);
    } catch (error) {
      throw withDetails(error, stored.cluster.recentLog());
    } finally {
      await stored.stop();
    }
    note(`${commit}: ${Object.keys(areas).join(', ')}`);
  });
}
