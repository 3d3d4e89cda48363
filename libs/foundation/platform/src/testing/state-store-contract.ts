import {
  MAX_RANGE_ENTRIES,
  type StateChange,
  type StateRange,
  type StateStore,
  type StateStores,
} from '../state-store';

/** State stores under test. */
export interface StateStoreContractSubject {
  readonly stateStores: StateStores;
  /** A directory that does not exist yet, but whose parent does. */
  readonly dir: string;
  /** Awaits a promise of a store, advancing virtual time if the implementation uses it. */
  settle<T>(promise: Promise<T>): Promise<T>;
  cleanUp(): void;
}

type Current = () => StateStoreContractSubject & { readonly store: StateStore };

const bytes = (text: string): Buffer => Buffer.from(text, 'latin1');

function put(key: string, value: string): StateChange {
  return { key: bytes(key), value: bytes(value) };
}

function remove(key: string): StateChange {
  return { key: bytes(key), value: undefined };
}

async function textOf({ store, settle }: ReturnType<Current>, key: string): Promise<string | undefined> {
  return (await settle(store.get(bytes(key))))?.toString('latin1');
}

async function keysOf({ store, settle }: ReturnType<Current>, range: StateRange): Promise<readonly string[]> {
  return (await settle(store.range(range))).map(({ key }) => key.toString('latin1'));
}

function describeEntries(current: Current): void {
  it('distinguishes a missing key from an empty value', async () => {
    const { store, settle } = current();
    await settle(store.write([put('a', '')]));
    await expect(textOf(current(), 'a')).resolves.toBe('');
    await expect(textOf(current(), 'b')).resolves.toBeUndefined();
  });

  it('overwrites and deletes keys, and the last change of a key wins', async () => {
    const { store, settle } = current();
    await settle(store.write([put('a', '1'), put('b', '1'), put('c', '1'), remove('c'), put('b', '2')]));
    await settle(store.write([remove('a'), remove('never'), put('a', '3'), put('d', '1')]));
    await settle(store.write([remove('d')]));
    await expect(textOf(current(), 'a')).resolves.toBe('3');
    await expect(textOf(current(), 'b')).resolves.toBe('2');
    await expect(textOf(current(), 'c')).resolves.toBeUndefined();
    await expect(textOf(current(), 'd')).resolves.toBeUndefined();
  });

  it('applies concurrent batches in submission order', async () => {
    const { store, settle } = current();
    const writes = Array.from({ length: 200 }, (_, index) => store.write([put('a', `${index}`), put(`b${index}`, '')]));
    await settle(Promise.all(writes));
    await expect(textOf(current(), 'a')).resolves.toBe('199');
    await expect(keysOf(current(), { gte: bytes('b'), lt: bytes('c') })).resolves.toHaveLength(200);
  });

  it('accepts an empty batch and a batch of many megabytes', async () => {
    const { store, settle } = current();
    await settle(store.write([]));
    const large = Buffer.alloc(3_000_000, 7);
    await settle(
      store.write([
        { key: bytes('l1'), value: large },
        { key: bytes('l2'), value: large },
      ]),
    );
    const found = await settle(store.get(bytes('l2')));
    expect(found?.equals(large)).toBe(true);
  });

  it('returns copies, so modifying a result does not change the store', async () => {
    const { store, settle } = current();
    await settle(store.write([put('a', 'kept')]));
    (await settle(store.get(bytes('a'))))?.fill(0);
    await expect(textOf(current(), 'a')).resolves.toBe('kept');
  });
}

function describeRanges(current: Current): void {
  it('returns a range in unsigned byte order, including its start and excluding its end', async () => {
    const { store, settle } = current();
    await settle(store.write(['b', 'a', 'ab', '\xff', '\x00', '\x7f', '\x80', 'a\x00'].map((key) => put(key, key))));
    const everything = { gte: Buffer.alloc(0), lt: bytes('\xff\xff') };
    await expect(keysOf(current(), everything)).resolves.toEqual([
      '\x00',
      'a',
      'a\x00',
      'ab',
      'b',
      '\x7f',
      '\x80',
      '\xff',
    ]);
    await expect(keysOf(current(), { gte: bytes('a'), lt: bytes('b') })).resolves.toEqual(['a', 'a\x00', 'ab']);
    await expect(keysOf(current(), { gte: bytes('c'), lt: bytes('d') })).resolves.toEqual([]);
    await expect(keysOf(current(), { gte: bytes('b'), lt: bytes('a') })).resolves.toEqual([]);
    const [entry] = await settle(store.range({ gte: bytes('b'), lt: bytes('c') }));
    expect(entry).toEqual({ key: bytes('b'), value: bytes('b') });
  });

  it('returns at most limit entries, and never more than MAX_RANGE_ENTRIES', async () => {
    const { store, settle } = current();
    const name = (index: number): string => `k${String(index).padStart(5, '0')}`;
    await settle(store.write(Array.from({ length: MAX_RANGE_ENTRIES + 500 }, (_, index) => put(name(index), 'x'))));
    const all = { gte: bytes('k'), lt: bytes('l') };
    await expect(keysOf(current(), { ...all, limit: 2 })).resolves.toEqual([name(0), name(1)]);
    await expect(keysOf(current(), all)).resolves.toHaveLength(MAX_RANGE_ENTRIES);
    const more = await keysOf(current(), { ...all, limit: MAX_RANGE_ENTRIES + 500 });
    expect(more).toHaveLength(MAX_RANGE_ENTRIES);
    const rest = await keysOf(current(), { gte: bytes(`${more.at(-1)}\x00`), lt: all.lt });
    expect(rest).toHaveLength(500);
    expect(rest[0]).toBe(name(MAX_RANGE_ENTRIES));
  });
}

function describeLifecycle(current: Current): void {
  it('retains its data when it is closed and reopened', async () => {
    const { store, stateStores, dir, settle } = current();
    await settle(store.write([put('a', 'flushed')]));
    await settle(store.flush());
    await settle(store.write([put('b', 'not flushed')]));
    await settle(store.close());
    const again = await settle(stateStores.open(dir));
    expect((await settle(again.get(bytes('a'))))?.toString()).toBe('flushed');
    expect((await settle(again.get(bytes('b'))))?.toString()).toBe('not flushed');
    await settle(again.close());
  });

  it('completes in-flight calls before it closes, and rejects later ones', async () => {
    const { store, stateStores, dir, settle } = current();
    const write = store.write([put('a', 'in flight')]);
    const read = store.get(bytes('a'));
    const range = store.range({ gte: bytes('a'), lt: bytes('b') });
    const flush = store.flush();
    const closed = store.close();
    await settle(Promise.all([write, read, range, flush, closed, store.close()]));
    const late: readonly Promise<unknown>[] = [store.get(bytes('a')), store.write([put('a', 'late')]), store.flush()];
    for (const call of late)
      await expect(settle(call)).rejects.toMatchObject({ name: 'StateStoreError', code: 'CLOSED', dir });
    const again = await settle(stateStores.open(dir));
    expect((await settle(again.get(bytes('a'))))?.toString()).toBe('in flight');
    await settle(again.close());
  });

  it('locks its directory, and is independent of stores in other directories', async () => {
    const { store, stateStores, dir, settle } = current();
    await settle(store.write([put('a', 'mine')]));
    await expect(settle(stateStores.open(dir))).rejects.toMatchObject({
      name: 'StateStoreError',
      code: 'LOCKED',
      dir,
    });
    expect([await stateStores.has(dir), await stateStores.has(`${dir}-other`)]).toEqual([true, false]);
    const other = await settle(stateStores.open(`${dir}-other`));
    expect(await stateStores.has(`${dir}-other`)).toBe(true);
    await expect(settle(other.get(bytes('a')))).resolves.toBeUndefined();
    await settle(other.close());
    await expect(textOf(current(), 'a')).resolves.toBe('mine');
  });
}

/** Defines the contract tests that every StateStore must pass, in the calling spec file. */
export function describeStateStoreContract(name: string, makeSubject: () => StateStoreContractSubject): void {
  describe(`${name} satisfies the StateStore contract`, () => {
    let subject: StateStoreContractSubject;
    let store: StateStore;
    beforeEach(async () => {
      subject = makeSubject();
      store = await subject.settle(subject.stateStores.open(subject.dir));
    });
    afterEach(async () => {
      await subject.settle(store.close());
      subject.cleanUp();
    });
    const current: Current = () => ({ ...subject, store });
    describeEntries(current);
    describeRanges(current);
    describeLifecycle(current);
  });
}
