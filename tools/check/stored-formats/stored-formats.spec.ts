// A stored format changes only with a feature level. README.md says what to do if a spec here fails.
import { spawnSync } from 'node:child_process';
import { globSync, readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { SUPPORTED_FEATURES } from '@milena/metadata';
import { compareLevels, featureSamples, type LevelFile } from './compare-levels.ts';
import { fileSamples } from './file-samples.ts';
import { metadataSamples } from './metadata-samples.ts';
import { objectSamples } from './object-samples.ts';
import { recordSamples } from './record-samples.ts';
import { ROOT, type Levels, type Samples } from './sample.ts';

const LEVELS_DIR = join(__dirname, 'levels');
const read = (...path: string[]): string => readFileSync(join(...path), 'utf8');
const FILES: readonly LevelFile[] = readdirSync(LEVELS_DIR)
  .sort()
  .map((name) => ({ name, text: read(LEVELS_DIR, name) }));

/** The calls with which the libs of a node lay out or store bytes. */
const WRITES = /new ByteWriter|(replaceFile|writeFile|moveMarker|jsonBody|[sS]tore\.put)\(|create: true/;
/** The files with such a call that no sample imports. */
const NOT_IMPORTED: Readonly<Record<string, RegExp>> = {
  'write only to the network': /\/cluster-protocol\/|\/zookeeper\/src\/(client|protocol)\//,
  'are reached through a sample': /\/(json|move-marker|small-file|index-file|envelope|partition-entries)\.ts$/,
  'store the bytes or the key of a sample':
    /\/(producer-snapshots|log-flusher|log-segment|retain-records|snapshot-(store|writer)|(retrying|observed)-store|put-verified|write-segment|backup-writer|delete-expired|restore-topic|garbage-collector|store-(history|ownership))\.ts$/,
  'write what no node reads': /\/(quarantine|rewrite-segment|disk-reserve|recover-quorum|append-kafka-metadata)\.ts$/,
  'write only names': /\/(retired-directories|restart-log|broker-proofs)\.ts$/,
};

async function samplesAt(levels: Levels): Promise<Samples> {
  return {
    ...featureSamples(SUPPORTED_FEATURES, levels),
    ...(await fileSamples()),
    ...(await recordSamples()),
    ...(await metadataSamples(levels)),
    ...(await objectSamples(levels)),
  };
}

describe('the stored formats', () => {
  it('are those that each feature level has recorded', async () => {
    expect(await compareLevels(FILES, samplesAt)).toEqual([]);
  });

  it('keep their records as they were first committed', () => {
    const git = (...args: string[]): string =>
      spawnSync('git', args, { cwd: LEVELS_DIR, encoding: 'utf8' }).stdout ?? '';
    // Each line is `:MODE MODE BLOB BLOB A\tPATH`. A copy of the sources without their history has none.
    const added = git('log', '--diff-filter=A', '--no-renames', '--raw', '--no-abbrev', '--format=', '--', '.');
    const rewritten = [...added.matchAll(/ (\w+) A\t(.+)/g)].filter(
      ([, blob = '', path = '']) => git('show', blob) !== FILES.find(({ name }) => name === basename(path))?.text,
    );
    expect(rewritten.map(([, , path]) => path)).toEqual([]);
  });

  it('have a sample of each writer', () => {
    const imports = globSync('*-samples.ts', { cwd: __dirname })
      .map((name) => read(__dirname, name))
      .join();
    const unsampled = globSync('libs/{{core,engine,server,process}/*,format/record-batch}/src/**/*.ts', { cwd: ROOT })
      .filter((path) => !/\.spec\.ts$|\/testing\//.test(path) && !imports.includes(path))
      .filter(
        (path) => !Object.values(NOT_IMPORTED).some((files) => files.test(path)) && WRITES.test(read(ROOT, path)),
      );
    expect(unsampled).toEqual([]);
  });
});

describe('a change of a format', () => {
  const first = { name: 'first', text: 'feature f 1\t"supported"\nindex\t"old"\n' };
  const second = { name: 'second', text: 'feature f 2\t"supported"\nindex\t"new"\n' };
  const writing = (maxLevel: number, index: (level: number) => string) => (levels: Levels) =>
    Promise.resolve({ ...featureSamples([{ name: 'f', maxLevel }], levels), index: index(levels.get('f') ?? 0) });

  it('passes if it is written only from a new level on', async () => {
    expect(
      await compareLevels(
        [first, second],
        writing(2, (level) => (level < 2 ? 'old' : 'new')),
      ),
    ).toEqual([]);
  });

  it('fails if it is written before its level is raised', async () => {
    expect(
      await compareLevels(
        [first, second],
        writing(2, () => 'new'),
      ),
    ).toEqual(['changed at the levels of first: index\t"new"']);
  });

  it('needs no level to add a znode, but to change one', async () => {
    const added = { name: 'added', text: 'znode z\t"old"\n' };
    const changed = { name: 'changed', text: 'znode z\t"new"\n' };
    const samples = (znode: string) => () =>
      Promise.resolve({ 'feature f 1': 'supported', index: 'old', 'znode z': znode });
    expect(await compareLevels([first, added], samples('old'))).toEqual([]);
    expect(await compareLevels([first, added, changed], samples('new'))).toEqual([
      'changed at the levels of added: znode z\t"new"',
      'changed raises no feature level',
    ]);
  });

  it('fails if its record raises no level', async () => {
    const files = [first, { name: 'second', text: 'field\t"new"\n' }];
    const samples = { 'feature f 1': 'supported', index: 'old', field: 'new' };
    expect(await compareLevels(files, () => Promise.resolve(samples))).toEqual(['second raises no feature level']);
    expect(await compareLevels([first], () => Promise.resolve(samples))).toEqual([
      'new without a feature level: field\t"new"',
    ]);
  });
});
