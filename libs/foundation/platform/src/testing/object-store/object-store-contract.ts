import { OBJECT_KEYS_MAX, type ObjectBody, type ObjectStore, type StoreResult } from '../../object-store';

/** An object storage service under test. */
export interface ObjectStoreContractSubject {
  /** Returns the store of a URL that ends in `name`. It is empty at the start of each test. */
  open(name: string): ObjectStore;
  /** Creates these objects of one byte in the store of `name`, as quickly as possible. */
  fill(name: string, keys: readonly string[]): Promise<void>;
  /** Awaits a promise of a store, advancing virtual time if the implementation uses it. */
  settle<T>(promise: Promise<T>): Promise<T>;
}

type Current = () => Fixture;

const { signal } = new AbortController();
const bytes = (text: string): Buffer => Buffer.from(text);

function bodyOf(sizeBytes: number, pieces: readonly (Uint8Array | undefined)[]): ObjectBody {
  const left = [...pieces];
  return { sizeBytes, next: () => Promise.resolve(left.shift()) };
}

class Fixture {
  readonly subject: ObjectStoreContractSubject;
  readonly store: ObjectStore;

  constructor(subject: ObjectStoreContractSubject) {
    this.subject = subject;
    this.store = subject.open('main');
  }

  async value<T>(call: Promise<StoreResult<T>>): Promise<T> {
    const result = await this.subject.settle(call);
    if (!result.ok) throw new Error(result.error.message);
    return result.value;
  }

  async kind(call: Promise<StoreResult<unknown>>): Promise<string> {
    const result = await this.subject.settle(call);
    return result.ok ? 'ok' : result.error.kind;
  }

  put(key: string, text: string, store = this.store): Promise<void> {
    return this.value(store.put(key, bytes(text), { signal }));
  }

  async text(key: string, store = this.store): Promise<string> {
    return (await this.value(store.get(key, 1_000, signal))).toString();
  }

  async keys(prefix = '', after?: string): Promise<string[]> {
    return (await this.value(this.store.list(prefix, after, signal))).objects.map(({ key }) => key);
  }
}

function describeWrites(current: Current): void {
  it('writes, replaces and reads objects, including an empty one', async () => {
    const f = current();
    await f.put('a/b/c.log', 'first, and longer');
    await f.put('a/b/c.log', 'second');
    await f.put('-_empty', '');
    expect([await f.text('a/b/c.log'), await f.text('-_empty')]).toEqual(['second', '']);
  });

  it('writes a body piece by piece', async () => {
    const f = current();
    const pieces = [1, 2, 3, 4].map((fill) => Buffer.alloc(300_001, fill));
    await f.value(f.store.put('large', bodyOf(1_200_004, pieces), { signal }));
    expect((await f.value(f.store.get('large', 1_200_004, signal))).equals(Buffer.concat(pieces))).toBe(true);
  });

  it.each([
    ['fails', [bytes('abc'), undefined]],
    ['is longer than it announced', [bytes('abc'), bytes('defg')]],
  ])('writes nothing if the body %s', async (_what, pieces) => {
    const f = current();
    expect(await f.kind(f.store.put('a/b', bodyOf(6, pieces), { signal }))).toBe('aborted');
    expect(await f.kind(f.store.get('a/b', 100, signal))).toBe('not-found');
    expect(await f.keys()).toEqual([]);
  });

  it('lets one of several concurrent writers with ifAbsent win', async () => {
    const f = current();
    const calls = ['0', '1', '2', '3'].map((text) => f.store.put('owner', bytes(text), { signal, ifAbsent: true }));
    const results = await f.subject.settle(Promise.all(calls));
    const kinds = results.map((result) => (result.ok ? 'ok' : result.error.kind));
    expect(kinds.toSorted()).toEqual(['exists', 'exists', 'exists', 'ok']);
    expect(await f.text('owner')).toBe(String(kinds.indexOf('ok')));
  });

  it('deletes objects, and ignores missing ones', async () => {
    const f = current();
    for (const key of ['a/1', 'a/2', 'b/c/1']) await f.put(key, 'x');
    await f.value(f.store.delete(['a/1', 'b/c/1', 'a/missing', 'missing/1'], signal));
    await f.value(f.store.delete([], signal));
    expect(await f.keys()).toEqual(['a/2']);
    await f.put('b/c/1', 'again');
    expect(await f.text('b/c/1')).toBe('again');
  });

  it('copies an object, which then does not depend on its source', async () => {
    const f = current();
    const source = f.subject.open('source');
    await f.put('a/b', 'copied', source);
    await f.value(f.store.copyFrom(source, 'a/b', signal));
    await f.put('a/b', 'replaced', source);
    await f.value(source.delete(['a/b'], signal));
    expect(await f.kind(f.store.copyFrom(source, 'a/b', signal))).toBe('not-found');
    await f.value(f.store.copyFrom(f.store, 'a/b', signal, 'c/d'));
    expect([await f.text('a/b'), await f.text('c/d')]).toEqual(['copied', 'copied']);
  });
}

function describeReads(current: Current): void {
  it('names the store and the key of a missing object', async () => {
    const f = current();
    await f.put('a/other', 'x');
    const error = { kind: 'not-found', message: expect.stringContaining(`${f.store.url}/a/b`) };
    expect(await f.subject.settle(f.store.get('a/b', 1, signal))).toEqual({ ok: false, error });
    expect(await f.kind(f.store.getRange('b/c', { position: 0, length: 1 }, signal))).toBe('not-found');
  });

  it('rejects an object that is larger than the limit', async () => {
    const f = current();
    await f.put('a', '12345');
    expect(await f.kind(f.store.get('a', 5, signal))).toBe('ok');
    expect(await f.kind(f.store.get('a', 4, signal))).toBe('rejected');
  });

  it('reads a range up to the end of the object', async () => {
    const f = current();
    await f.put('a', '0123456789');
    const read = async (position: number, length: number) =>
      (await f.value(f.store.getRange('a', { position, length }, signal))).toString();
    expect([await read(0, 10), await read(2, 3), await read(8, 100)]).toEqual(['0123456789', '234', '89']);
    expect([await read(3, 0), await read(10, 1), await read(50, 1)]).toEqual(['', '', '']);
  });
}

function describeListings(current: Current): void {
  it('lists the keys with a prefix in ascending order, with their sizes', async () => {
    const f = current();
    for (const key of ['t/b/2', 't/b/10', 't/c', 't/ab/1', 't/aa', 'u']) await f.put(key, key);
    expect(await f.keys()).toEqual(['t/aa', 't/ab/1', 't/b/10', 't/b/2', 't/c', 'u']);
    expect(await f.keys('t/a')).toEqual(['t/aa', 't/ab/1']);
    expect(await f.keys('t/', 't/b/10')).toEqual(['t/b/2', 't/c']);
    expect(await f.keys('t/', 't/b/0')).toEqual(['t/b/10', 't/b/2', 't/c']);
    expect(await f.keys('missing/')).toEqual([]);
    expect(await f.value(f.store.list('t/b/1', undefined, signal))).toEqual({
      objects: [{ key: 't/b/10', sizeBytes: 6 }],
      hasMore: false,
    });
  });

  it('does not see the objects of a URL that merely begins with its own', async () => {
    const f = current();
    await f.put('a', 'x', f.subject.open('main2'));
    expect(await f.keys()).toEqual([]);
  });

  it('lists and deletes 1,000 objects at a time', async () => {
    const f = current();
    const keys = Array.from({ length: OBJECT_KEYS_MAX + 1 }, (_, at) => `p/${at % 3}/${at}`).sort();
    await f.subject.fill('main', keys);
    const page = await f.value(f.store.list('p/', undefined, signal));
    expect([page.objects.map(({ key }) => key), page.hasMore]).toEqual([keys.slice(0, -1), true]);
    expect(await f.keys('p/', keys.at(-2))).toEqual(keys.slice(-1));
    expect(await f.kind(f.store.delete(keys, signal))).toBe('rejected');
    await f.value(f.store.delete(keys.slice(1), signal));
    expect(await f.keys()).toEqual(keys.slice(0, 1));
  }, 60_000);
}

function describeInvalidCalls(current: Current): void {
  const callsWith = ({ store, subject }: Fixture, key: string, callSignal: AbortSignal) => [
    store.put(key, bytes('new'), { signal: callSignal }),
    store.get(key, 100, callSignal),
    store.getRange(key, { position: 0, length: 1 }, callSignal),
    store.delete([key], callSignal),
    store.copyFrom(subject.open('source'), key, callSignal),
  ];

  it.each(['', '../main2/a', 'a/../b', '/a', 'a/', 'a//b', '.hidden', 'a b'])('rejects the key "%s"', async (key) => {
    const f = current();
    for (const call of callsWith(f, key, signal)) expect(await f.kind(call)).toBe('rejected');
  });

  it('does nothing for a signal that has aborted', async () => {
    const f = current();
    await f.put('a', 'old');
    const aborted = AbortSignal.abort();
    for (const call of [...callsWith(f, 'a', aborted), f.store.list('', undefined, aborted)]) {
      expect(await f.kind(call)).toBe('aborted');
    }
    expect(await f.text('a')).toBe('old');
  });

  it('writes nothing if the signal aborts during the body', async () => {
    const f = current();
    const controller = new AbortController();
    const next = () => {
      controller.abort();
      return Promise.resolve(bytes('abc'));
    };
    expect(await f.kind(f.store.put('a', { sizeBytes: 6, next }, { signal: controller.signal }))).toBe('aborted');
    expect(await f.keys()).toEqual([]);
  });
}

/** Defines the contract tests that every ObjectStore implementation must pass, in the calling spec file. */
export function describeObjectStoreContract(name: string, makeSubject: () => ObjectStoreContractSubject): void {
  describe(`${name} satisfies the ObjectStore contract`, () => {
    let fixture: Fixture;
    beforeEach(() => void (fixture = new Fixture(makeSubject())));
    for (const part of [describeWrites, describeReads, describeListings, describeInvalidCalls]) part(() => fixture);
  });
}
