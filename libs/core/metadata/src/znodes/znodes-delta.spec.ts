import { offset } from '@milena/model';
import { createDelta } from '../metadata-delta';
import { emptyImage, type MetadataImage } from '../metadata-image';
import type { MetadataRecord } from '../metadata-record';
import type { ZnodeChange } from './znode-records';

const acl = [{ permissions: 31, scheme: 'world', id: 'anyone' }];
const SESSION_ID = 0;
const paths = (parent: string) => Array.from({ length: 3_000 }, (_, index) => `${parent}/${index}`);
const create = (path: string, lifetime = {}): ZnodeChange => ({ kind: 'create', path, data: undefined, acl, lifetime });
const transaction = (changes: readonly ZnodeChange[]): MetadataRecord => ({
  type: 'ZnodeTransactionRecord',
  timeMs: 7,
  changes,
});

function replay(image: MetadataImage, records: readonly MetadataRecord[], baseOffset: number) {
  const delta = createDelta(image);
  records.forEach((record, index) => delta.replay(record, offset(baseOffset + index), 1));
  const after = delta.apply();
  const { znodes } = after;
  const stored = [...znodes.paths()].sort().map((path) => {
    const { children, ...znode } = znodes.existing(path);
    return JSON.stringify([path, znode, children.sorted]);
  });
  const totals = [znodes.sizeInBytes, znodes.ephemeralCount, znodes.sessionCount, znodes.lastTimeMs];
  return { after, outcome: { stored, totals, events: JSON.stringify(delta.znodeEvents) } };
}

const { after: base } = replay(
  emptyImage,
  [
    { type: 'ZookeeperSessionRecord', timeoutMs: 1_000, attachment: 0 },
    transaction([create('/a'), create('/e'), ...paths('/e').map((path) => create(path, { sessionId: SESSION_ID }))]),
  ],
  SESSION_ID,
);
const multi = transaction(paths('/a').map((path) => create(path)));
const end: MetadataRecord = { type: 'EndZookeeperSessionRecord', sessionId: SESSION_ID };
const setData = transaction([{ kind: 'data', path: '/a/5', data: Buffer.from('x') }]);

it.each<[string, readonly MetadataRecord[]]>([
  ['a multi', [multi]],
  ['the end of a session', [end]],
  ['several records', [multi, setData, end]],
  ['many small records', paths('/a').map((path) => transaction([create(path)]))],
])('prepares %s in steps, with the outcome of a plain replay at any offset', (_, records) => {
  const expected = [50, 90].map((baseOffset) => replay(base, records, baseOffset).outcome);
  expect([...createDelta(base).prepare(records)].length).toBeGreaterThan(5);
  expect([50, 90].map((baseOffset) => replay(base, records, baseOffset).outcome)).toEqual(expected);
});

it('does not replay the changes of a prepared record again', () => {
  const changes = paths('/a').map((path) => create(path));
  const records = [transaction(changes)];
  Array.from(createDelta(base).prepare(records));
  changes.length = 0;
  expect(replay(base, records, 50).after.znodes.existing('/a').children.size).toBe(3_000);
});

it('ignores what was prepared for other records', () => {
  const expected = replay(base, [end], 50).outcome;
  Array.from(createDelta(base).prepare([multi]));
  expect(replay(base, [end], 50).outcome).toEqual(expected);
});
