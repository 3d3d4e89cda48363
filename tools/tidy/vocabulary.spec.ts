import { vocabularyFindings } from './vocabulary.ts';

const places = (path: string, text: string) => vocabularyFindings(path, text).map(({ where }) => where);

describe('the vocabulary check', () => {
  it.each([
    'calls under way',
    '#isUnderWay',
    'under\n * way',
    'begins anew.',
    "a stranger's request",
    'REQUEST_PATIENCE_MS',
    'mended',
    'ZKReign',
    'InSyncSet',
    'in-sync sets',
    'broker.ask()',
    'isAnswered',
    'logFolders',
    'sceneOf',
    'a story',
    'judging',
    'isTold',
    'a damaged log',
    'whoever commits',
  ])('rejects %j', (text) => {
    expect(places('a.md', `first line\n${text}`)).toEqual(['a.md:2']);
  });

  it.each(['amend', 'FOREIGN_KEY', 'recommended', 'isANewTopic', 'inSync.set(id)', 'in-sync replicas', 'itemEnd'])(
    'accepts %j',
    (text) => {
      expect(places('a.ts', text)).toEqual([]);
    },
  );

  it.each(['task', 'BIT_MASK', 'scenario', 'history', 'storyline'])('accepts %j, which contains a word', (text) => {
    expect(places('a.ts', text)).toEqual([]);
  });

  it.each([
    ['Fakes.java', 'Answer<?> roll'],
    ['docker/grafana/provisioning/a.yaml', 'folder: Milena'],
    ['CHANGELOG.md', '`logFolder` is renamed'],
  ])('accepts a fixed name only in %s', (path, text) => {
    expect(places(path, text)).toEqual([]);
    expect(places(path, `${text}\nthe answer`)).toEqual([`${path}:2`]);
    expect(places('a.ts', text)).toEqual(['a.ts:1']);
  });

  it('rejects a file name', () => {
    expect(places('src/in-sync-set.ts', '')).toEqual(['src/in-sync-set.ts']);
  });

  it('skips generated files, lock files and binary content', () => {
    expect(places('src/gen/a.ts', 'anew')).toEqual([]);
    expect(places('package-lock.json', 'anew')).toEqual([]);
    expect(places('a.bin', '\0anew')).toEqual([]);
  });

  it('rejects an opening only at the start of a docstring', () => {
    const text = '/** Of that file. */\n/**\n * Those left.\n */\n/** An id.\n * The same everywhere. */';
    expect(places('a.ts', text)).toEqual(['a.ts:1', 'a.ts:2']);
  });

  it('rejects an opening only at the start of a .proto comment', () => {
    const text = '// One of them.\nint32 a = 1; // The same.\n\n  // An id.\n  // Those of brokers are positive.';
    expect(places('a.proto', text)).toEqual(['a.proto:1', 'a.proto:2']);
  });
});
