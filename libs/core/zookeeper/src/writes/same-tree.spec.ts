import fc from 'fast-check';
import {
  createDelta,
  createSnapshotDelta,
  decodeMetadataRecord,
  emptyImage,
  encodeMetadataRecord,
  imageRecords,
  type MetadataDelta,
  type MetadataImage,
  type MetadataRecord,
} from '@milena/metadata';
import { offset } from '@milena/model';
import { LogWriter } from '../testing/log-writer';
import { ScenarioClients } from '../testing/scenario-clients';
import { ClientTree } from '../tree/client-tree';
import { znodeStat } from '../tree/znode';

const PARENTS = ['', '/a', '/b', '/a/x', '/zookeeper/quota', '/zookeeper/quota/a'];
const NAMES = ['/a', '/b', '/x', '/n-', '/zookeeper_limits', '/zookeeper_stats'];

const paths = fc.tuple(fc.constantFrom(...PARENTS), fc.constantFrom(...NAMES)).map((parts) => parts.join(''));
const data = fc.constantFrom('null', 'empty', 'x', 'countHardLimit=3;byteHardLimit=20', 'some-more-of-it');
const kinds = fc.constantFrom(
  [],
  [],
  ['ephemeral'],
  ['sequential'],
  ['ephemeral', 'sequential'],
  ['container'],
  ['ttl=5'],
);
const versions = fc.constantFrom('version=-1', 'version=-1', 'version=0', 'version=1');
const steps = fc.oneof(
  { weight: 4, arbitrary: fc.tuple(paths, data, kinds).map(([path, value, kind]) => ['create', path, value, ...kind]) },
  { weight: 2, arbitrary: fc.tuple(fc.constant('set'), paths, data, versions) },
  { weight: 2, arbitrary: fc.tuple(fc.constant('delete'), paths, versions) },
);
const multis = fc
  .array(steps, { minLength: 1, maxLength: 4 })
  .map((all) => ['multi', ...all.join(' ; ').split(/[ ,]/)]);
const acls = paths.map((path) => ['setacl', path, 'cdrwa:world:anyone,r:ip:10.0.0.1']);
const commands = fc.oneof(
  { weight: 20, arbitrary: fc.tuple(fc.constantFrom('ann', 'bob'), fc.oneof(steps, steps, multis, acls)) },
  { weight: 1, arbitrary: fc.tuple(fc.constantFrom('silent', 'session', 'moves'), fc.constantFrom(['ann'], ['bob'])) },
  {
    weight: 1,
    arbitrary: fc.tuple(
      fc.constant('time'),
      fc.nat(30).map((ms) => [`${ms}`]),
    ),
  },
);

function copy(record: MetadataRecord): MetadataRecord {
  return decodeMetadataRecord(encodeMetadataRecord(record));
}

/** Builds a tree by loading the snapshot, if any, and replaying the records after it. */
function follow(records: readonly MetadataRecord[], snapshot = emptyImage): ClientTree {
  const tree = new ClientTree({ clusterId: 'c', hiddenListener: 'INTERNAL' });
  const take = (delta: MetadataDelta): MetadataImage => {
    const image = delta.apply();
    tree.apply({ delta, image, change: { zxid: image.provenance.offset + 1, timestampMs: 0, epoch: 1 } });
    return image;
  };
  const loading = createSnapshotDelta(emptyImage, snapshot.provenance);
  for (const record of imageRecords(snapshot)) loading.load(copy(record));
  const replaying = createDelta(take(loading));
  for (let at = snapshot.provenance.offset + 1; at < records.length; at += 1) {
    replaying.replay(copy(records[at]!), offset(at), 1);
  }
  take(replaying);
  return tree;
}

/** All that a client can read, and what the next decisions depend on. */
function shown(tree: ClientTree): unknown {
  const { znodes } = tree;
  return {
    znodes: [...znodes.paths()].sort().map((path) => {
      const znode = tree.find(path)!;
      return [path, znodeStat(znode), znode.data()?.toString(), znode.acl, znode.childNames(), znode.descendantCount];
    }),
    sessions: [...znodes.sessions()]
      .map(({ ephemerals, ...session }) => ({ ...session, ephemerals: [...ephemerals].sort() }))
      .sort((left, right) => left.id - right.id),
    perishable: [...znodes.perishable].sort(),
    counts: [znodes.sizeInBytes, znodes.ephemeralCount, znodes.lastTimeMs, tree.znodeCount, tree.ephemeralCount],
  };
}

function usageByWalking(tree: ClientTree, path: string): { count: number; bytes: number } {
  const znode = tree.znodes.znode(path);
  if (znode === undefined) return { count: 0, bytes: 0 };
  const below = [...znode.children].map((name) => usageByWalking(tree, `${path}/${name}`));
  return {
    count: below.reduce((sum, { count }) => sum + count, 1),
    bytes: below.reduce((sum, { bytes }) => sum + bytes, znode.data?.length ?? 0),
  };
}

describe('any sequence of client writes', () => {
  it('yields the same tree on the controller, on log replay, and from any snapshot', () => {
    let changes = 0;
    fc.assert(
      fc.property(fc.array(commands, { minLength: 20, maxLength: 60 }), fc.nat(), (script, seed) => {
        const log = new LogWriter();
        const records: MetadataRecord[] = [];
        const images = [log.image];
        const clients = new ScenarioClients({
          znodes: () => log.image.znodes,
          nextOffset: () => log.nextOffset,
          append(batch) {
            records.push(...batch);
            images.push(log.batch(batch).image);
          },
        });
        for (const who of ['ann', 'bob']) clients.run('session', [who]);
        for (const path of PARENTS) clients.run('ann', ['create', path]);
        for (const [command, words] of script) clients.run(command, words);
        const replayed = follow(records);
        expect(replayed.znodes.sizeInBytes).toBe(log.image.znodes.sizeInBytes);
        expect(shown(follow(records, images[seed % images.length]))).toEqual(shown(replayed));
        expect(shown(follow(records, log.image))).toEqual(shown(replayed));
        const { count, bytes } = usageByWalking(replayed, '/a');
        const usage = replayed.find('/zookeeper/quota/a/zookeeper_stats');
        if (usage !== undefined) expect(`${usage.data()}`).toBe(`count=${count},bytes=${bytes}`);
        changes += records.length;
      }),
      { numRuns: 50 },
    );
    expect(changes).toBeGreaterThan(700);
  });
});
