// Writes versions/VERSION.tar.gz with the current build. It needs kcat, Go and GNU tar. See README.md.
import { mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { root } from '../cluster.ts';
import { unmet } from '../prerequisites.ts';
import { expect, run, until } from '../process.ts';
import { AREAS } from './areas.ts';
import {
  metadataRecordTypes,
  newDirectory,
  startStoredCluster,
  VERSIONS,
  WITHIN_MS,
  WRITTEN_MS,
  type StoredCluster,
} from './stored-cluster.ts';

/** Configurations, locks, RocksDB's own log and options, and the files that reserve disk space. */
const OMITTED = /^(\w+-\d+\.properties|\.lock(\.holder)?|LOCK|LOG(\.old.*)?|OPTIONS-\d+|reserve)$/;

const filesOf = (directory: string) =>
  readdirSync(directory, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name));

/** Restarts the controller, so that it alone writes a snapshot of all metadata. */
async function snapshotController(stored: StoredCluster) {
  const { cluster } = stored;
  await cluster.terminate('controller', 101, WITHIN_MS);
  cluster.restart('controller', 101, ['--set', 'metadata.log.max.record.bytes.between.snapshots=1']);
  const files = () => filesOf(join(cluster.data, 'controller-101'));
  await until('a snapshot of epoch 2', WITHIN_MS, () => files().some((path) => /-0+2\.checkpoint$/.test(path)));
}

async function stopNodes({ cluster }: StoredCluster) {
  await cluster.kill9('broker', 2);
  cluster.dev!.kill('SIGTERM');
  await until('the nodes to stop', WITHIN_MS, () => cluster.dev!.exitCode !== null);
  await cluster.terminate('controller', 101, WITHIN_MS);
}

async function writeArchive(data: string, archive: string) {
  rmSync(join(data, 'broker-3'), { recursive: true });
  const layout = join(data, 'cluster.json');
  const withoutPorts = (key: string, value: unknown) => (key === 'listeners' ? {} : value);
  writeFileSync(layout, JSON.stringify(JSON.parse(readFileSync(layout, 'utf8')), withoutPorts));
  for (const path of filesOf(data)) {
    if (OMITTED.test(basename(path))) rmSync(path);
    else expect(![data, root].some((each) => readFileSync(path).includes(each)), `${path} contains a local path`);
  }
  const attributes = ['--sort=name', '--owner=0', '--group=0', '--numeric-owner', `--mtime=@${WRITTEN_MS / 1000}`];
  await run('tar', ['-C', data, ...attributes, '-czSf', archive, '.']);
}

const problem = await unmet(['kcat', 'rawClient']);
expect(problem === undefined, `${problem}`);
const { version }: { version: string } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
const archive = join(VERSIONS, `${version}.tar.gz`);
const data = newDirectory();
// With this directory, `milena dev` enables tiered storage.
mkdirSync(join(data, 'remote'));
const stored = await startStoredCluster({ data, startMs: WRITTEN_MS, brokers: 3 });
try {
  const areas: Record<string, unknown> = {};
  for (const [name, area] of Object.entries(AREAS)) areas[name] = (await area.write(stored)) ?? {};
  await snapshotController(stored);
  await stopNodes(stored);
  const recordTypes = await metadataRecordTypes(data);
  writeFileSync(join(data, 'stored.json'), JSON.stringify({ areas, recordTypes }));
  await writeArchive(data, archive);
  console.log(
    `${archive}: ${statSync(archive).size} bytes, ${Object.keys(recordTypes).length} types of metadata records`,
  );
} catch (error) {
  console.error(stored.cluster.recentLog());
  throw error;
} finally {
  await stored.stop();
}
