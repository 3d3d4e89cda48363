import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { silentLogger } from '@milena/platform';
import { createRecordingLogger, describeStateStoreContract } from '@milena/platform/testing';
import { createRocksDbStateStores } from './rocksdb-state-stores';

describeStateStoreContract('a state store on RocksDB', () => {
  const parent = mkdtempSync(join(tmpdir(), 'milena-state-'));
  return {
    stateStores: createRocksDbStateStores({ logger: silentLogger }),
    dir: join(parent, '.state'),
    settle: (promise) => promise,
    cleanUp: () => rmSync(parent, { recursive: true, force: true }),
  };
});

const KEY = Buffer.from('key');

describe('a state store on RocksDB', () => {
  let parent: string;
  let dir: string;
  beforeEach(() => {
    parent = mkdtempSync(join(tmpdir(), 'milena-state-'));
    dir = join(parent, '.state');
  });
  afterEach(() => rmSync(parent, { recursive: true, force: true }));

  async function makeStore(): Promise<void> {
    const store = await createRocksDbStateStores({ logger: silentLogger }).open(dir);
    await store.write([{ key: KEY, value: Buffer.from('old') }]);
    await store.flush();
    await store.close();
  }

  async function expectRecreated(): Promise<void> {
    const logger = createRecordingLogger();
    const store = await createRocksDbStateStores({ logger }).open(dir);
    await expect(store.get(KEY)).resolves.toBeUndefined();
    await store.write([{ key: KEY, value: Buffer.from('new') }]);
    await expect(store.get(KEY)).resolves.toEqual(Buffer.from('new'));
    await store.close();
    expect(logger.lines).toEqual([
      expect.objectContaining({ level: 'warn', message: 'failed to open state store; deleting and re-creating it' }),
    ]);
  }

  it('is re-created with one warning if its manifest is corrupt', async () => {
    await makeStore();
    for (const name of readdirSync(dir).filter((file) => file.startsWith('MANIFEST')))
      writeFileSync(join(dir, name), 'no manifest');
    await expectRecreated();
  });

  it('is re-created if one of its SST files is missing', async () => {
    await makeStore();
    for (const name of readdirSync(dir).filter((file) => file.endsWith('.sst'))) rmSync(join(dir, name));
    await expectRecreated();
  });

  it('is re-created if the directory holds the files of another program', async () => {
    await makeStore();
    writeFileSync(join(dir, 'CURRENT'), 'what another program calls CURRENT\n');
    await expectRecreated();
  });

  it('is re-created if a file exists at the path of its directory', async () => {
    writeFileSync(dir, 'a file');
    await expectRecreated();
  });

  it('fails to open if its directory can be neither read nor created', async () => {
    writeFileSync(join(parent, 'file'), '');
    const opening = createRocksDbStateStores({ logger: silentLogger }).open(join(parent, 'file', 'below'));
    await expect(opening).rejects.toMatchObject({ name: 'StateStoreError', code: 'IO' });
  });
});
