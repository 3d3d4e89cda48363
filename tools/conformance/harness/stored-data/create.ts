// `create.ts COMMIT` builds that commit, and lets it write archives/COMMIT.tar.gz. It needs kcat, Go and GNU tar.
import { createHash } from 'node:crypto';
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { milena, root } from '../cluster.ts';
import { unmet } from '../prerequisites.ts';
import { expect, run, until } from '../process.ts';
import { BUILD_WITHIN_MS, resolveRevision, scriptIn, withExportOf } from '../revisions.ts';
import { archivePath, capabilitiesOf, type Mode } from './archives.ts';
import { AREAS } from './areas.ts';
import { metadataRecordTypes } from './metadata-record-types.ts';
import { newDirectory, startStoredCluster, WITHIN_MS, WRITTEN_MS, type StoredCluster } from './stored-cluster.ts';

/** Configurations, locks, RocksDB's own log and options, and the files that reserve disk space. */
const OMITTED = /^(\w+-\d+\.properties|\.lock(\.holder)?|LOCK|LOG(\.old.*)?|OPTIONS-\d+|reserve)$/;

const filesOf = (directory: string) =>
  readdirSync(directory, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name));

/** Copies the data of a stopped cluster, without what belongs to this machine. */
async function save({ data }: StoredCluster, target: string, areas: Record<string, unknown>) {
  cpSync(data, target, { recursive: true });
  // Of the many snapshots in a directory, only the newest is ever read.
  const snapshots = filesOf(target).filter((path) => /[1-9]\d*-\d+\.checkpoint$/.test(path));
  for (const siblings of Map.groupBy(snapshots, (path) => dirname(path)).values())
    for (const path of siblings.sort().slice(0, -1)) rmSync(path);
  const recordTypes = await metadataRecordTypes(target);
  writeFileSync(join(target, 'stored.json'), JSON.stringify({ areas, recordTypes }));
  const layout = join(target, 'cluster.json');
  const withoutPorts = (key: string, value: unknown) => (key === 'listeners' ? {} : value);
  writeFileSync(layout, JSON.stringify(JSON.parse(readFileSync(layout, 'utf8')), withoutPorts));
  for (const path of filesOf(target)) {
    if (OMITTED.test(basename(path))) rmSync(path);
    else expect(![data, root].some((each) => readFileSync(path).includes(each)), `${path} contains a local path`);
  }
}

/** Writes all areas and kills the cluster. Then starts it again, so that it writes snapshots, and shuts it down. */
async function writeMode(commit: string, mode: Mode, content: string) {
  const options = { data: newDirectory(), mode, capabilities: capabilitiesOf(commit, mode) };
  // With this directory, `milena dev` enables tiered storage.
  if (options.capabilities.includes('tieredStorage')) mkdirSync(join(options.data, 'remote'));
  let stored = await startStoredCluster({ ...options, startMs: WRITTEN_MS });
  try {
    const areas: Record<string, unknown> = {};
    for (const [name, { needs, write }] of Object.entries(AREAS))
      if (needs === undefined || stored.has(needs)) areas[name] = (await write(stored)) ?? {};
    await stored.end('SIGKILL');
    await save(stored, join(content, `${mode}-killed`), areas);

    const set = mode === 'kraft' ? ['metadata.log.max.record.bytes.between.snapshots=1'] : [];
    stored = await startStoredCluster({ ...options, startMs: stored.now(), set });
    await stored.startBroker(2);
    await stored.untilInSync();
    const controller = join(options.data, 'controller-101');
    const hasSnapshot = () => filesOf(controller).some((path) => /-0+[2-9]\.checkpoint$/.test(path));
    if (mode === 'kraft') await until('a snapshot of the new epoch', WITHIN_MS, hasSnapshot);
    await stored.end('SIGTERM');
    await save(stored, join(content, `${mode}-clean`), areas);
  } catch (error) {
    console.error(stored.cluster.recentLog());
    throw error;
  } finally {
    await stored.stop();
  }
}

async function writeArchive(commit: string) {
  const problem = await unmet(['kcat', 'rawClient']);
  expect(problem === undefined, `${problem}`);
  const content = newDirectory();
  for (const mode of ['kraft', 'zookeeper'] as const) await writeMode(commit, mode, content);
  const attributes = ['--sort=name', '--owner=0', '--group=0', '--numeric-owner', `--mtime=@${WRITTEN_MS / 1000}`];
  await run('tar', ['-C', content, ...attributes, '-czSf', archivePath(commit), '.']);
  rmSync(content, { recursive: true });
  const sha256 = createHash('sha256').update(readFileSync(archivePath(commit)));
  console.log(`Add to ARCHIVES in archives.ts:\n'${commit}': { sha256: '${sha256.digest('hex')}', lacks: [] },`);
}

/** The harness takes the build to run from the environment, so this script runs again with that of `commit`. */
function buildAndRunAgain(commit: string) {
  return withExportOf(commit, async (tree) => {
    const build = ['tools/runtime/exec.mjs', scriptIn(tree, 'tools/build/bundle'), 'apps/milena'];
    await run(process.execPath, build, { cwd: tree, timeoutMs: BUILD_WITHIN_MS });
    const env = { CLUSTER_BUNDLE: milena.replace(root, tree) };
    const args = [...process.execArgv, import.meta.filename, commit];
    console.log((await run(process.execPath, args, { env, timeoutMs: BUILD_WITHIN_MS })).stdout);
  });
}

expect(process.argv[2] !== undefined, 'usage: create.ts COMMIT');
const commit = await resolveRevision(process.argv[2]);
expect(!existsSync(archivePath(commit)), `${archivePath(commit)} exists, and must never be replaced`);
await (process.env.CLUSTER_BUNDLE === undefined ? buildAndRunAgain(commit) : writeArchive(commit));
