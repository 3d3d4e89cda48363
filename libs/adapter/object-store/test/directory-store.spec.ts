import { execFileSync } from 'node:child_process';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import type { ObjectStore, StoreResult } from '@milena/platform';
import { describeObjectStoreContract } from '@milena/platform/testing';
import { openObjectStore } from '../src/index';

const { signal } = new AbortController();
const s3 = { endpoint: undefined, region: undefined, isPathStyle: undefined, ca: undefined };
const CONTENT = Buffer.from('content');
let base: string;

const path = (...names: string[]) => join(base, 'with space', ...names);
const filesOf = (name: string) => fs.readdirSync(path(name), { recursive: true }).sort();

function open(name: string, timeoutMs = 30_000): ObjectStore {
  return openObjectStore({ url: pathToFileURL(path(name)).href, timeoutMs, s3 });
}

async function kindOf(call: Promise<StoreResult<unknown>>): Promise<string> {
  const result = await call;
  return result.ok ? 'ok' : result.error.kind;
}

function isRemoved(directory: string): boolean {
  try {
    fs.rmdirSync(directory);
    return true;
  } catch {
    return false;
  }
}

beforeEach(() => void (base = fs.mkdtempSync(join(tmpdir(), 'milena-objects-'))));
// The write of an aborted call may still be in progress.
afterEach(() => fs.rmSync(base, { recursive: true, maxRetries: 5 }));

describeObjectStoreContract('a directory', () => ({
  open,
  fill: (name, keys) => {
    for (const key of keys) {
      fs.mkdirSync(dirname(path(name, key)), { recursive: true });
      fs.writeFileSync(path(name, key), 'x');
    }
    return Promise.resolve();
  },
  settle: (promise) => promise,
}));

describe('the directory store', () => {
  it('leaves neither temporary files nor empty directories, and hides objects from other users', async () => {
    const store = open('main');
    await store.put('a/b/c', CONTENT, { signal });
    await store.put('a/d', CONTENT, { signal, ifAbsent: true });
    await store.put('a/d', CONTENT, { signal, ifAbsent: true });
    await store.put('e/f', { sizeBytes: 1, next: () => Promise.resolve(undefined) }, { signal });
    await store.delete(['a/b/c'], signal);
    expect(filesOf('main')).toEqual(['.tmp', 'a', 'a/d']);
    expect(fs.statSync(path('main', 'a/d')).mode & 0o007).toBe(0);
  });

  it('removes what a killed process left, but not the file that another process is writing', async () => {
    for (const directory of ['.tmp', 'a/b/c']) fs.mkdirSync(path('main', directory), { recursive: true });
    for (const name of ['old', 'recent']) fs.writeFileSync(path('main', '.tmp', name), 'x');
    fs.utimesSync(path('main', '.tmp', 'old'), 0, 0);
    const store = open('main');
    await store.put('d', CONTENT, { signal });
    await store.list('a/', undefined, signal);
    expect(filesOf('main')).toEqual(['.tmp', '.tmp/recent', 'd']);
  });

  it('writes an object whose new directory another process removes as empty', async () => {
    const store = open('main');
    for (let round = 0, removals = 0; removals < 3; round += 1) {
      const put = kindOf(store.put(`${round}/a`, CONTENT, { signal }));
      while ((await Promise.race([put, setImmediate()])) === undefined) {
        if (removals < 3 && isRemoved(path('main', `${round}`))) removals += 1;
      }
      expect(await put).toBe('ok');
    }
  });

  it('lists nothing outside its directory', async () => {
    await open('other').put('a', CONTENT, { signal });
    await open('main').put('a', CONTENT, { signal });
    expect(await open('main').list('../other/', undefined, signal)).toMatchObject({ value: { objects: [] } });
  });

  it.each(['missing', 'empty'])('is unavailable, not empty, while its used directory is %s', async (state) => {
    await open('main').put('a', CONTENT, { signal });
    const store = open('main');
    await store.get('a', 10, signal);
    fs.renameSync(path('main'), path('unmounted'));
    if (state === 'empty') fs.mkdirSync(path('main'));
    const calls = [
      store.get('a', 10, signal),
      store.list('', undefined, signal),
      store.put('b', CONTENT, { signal }),
      store.delete(['a'], signal),
    ];
    expect(await Promise.all(calls.map(kindOf))).toEqual(calls.map(() => 'unavailable'));
    fs.renameSync(path('unmounted'), path('main'));
    expect(await kindOf(store.get('a', 10, signal))).toBe('ok');
  });

  it("ends calls to a hung file system (Aiven 820), and leaves Node's threads to the rest of the process", async () => {
    fs.mkdirSync(path('main'), { recursive: true });
    // Opening a FIFO for reading blocks until it has a writer.
    execFileSync('mkfifo', [path('main', 'hung')]);
    const store = open('main', 200);
    const calls = Array.from({ length: 8 }, () => kindOf(store.get('hung', 1, new AbortController().signal)));
    try {
      expect(await Promise.all(calls)).toEqual(calls.map(() => 'unavailable'));
      expect(await kindOf(open('other').put('a', CONTENT, { signal }))).toBe('ok');
    } finally {
      fs.closeSync(fs.openSync(path('main', 'hung'), 'r+'));
    }
  });
});
