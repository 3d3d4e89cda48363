import fc from 'fast-check';
import { offset } from '@milena/model';
import {
  createDelta,
  createSnapshotDelta,
  emptyImage,
  imageRecords,
  type MetadataImage,
  type MetadataRecord,
  type ZnodeChange,
} from '../index';
import { imageDigest, isSameImage } from '../testing';

const ACL = [{ permissions: 31, scheme: 'world', id: 'anyone' }];
const PATHS = ['/a', '/b', '/a/x', '/a/y', '/a/x/1', '/b/z'];
const SESSIONS = [0, 1, 2];

/** Random steps, each of which yields a record if it is valid for the current tree. */
const steps = fc.record({
  what: fc.constantFrom('create', 'delete', 'data', 'acl', 'begin', 'end'),
  path: fc.constantFrom(...PATHS),
  session: fc.constantFrom(undefined, ...SESSIONS),
});
type Step = typeof steps extends fc.Arbitrary<infer T> ? T : never;

function fitting({ znodes }: MetadataImage, { what, path, session }: Step): MetadataRecord {
  const nothing: MetadataRecord = { type: 'NoOpRecord' };
  const live = [...znodes.sessions()].map(({ id }) => id).sort((left, right) => left - right);
  const sessionId = session === undefined ? undefined : live[session];
  if (what === 'begin') {
    const again = sessionId === undefined ? { password: Buffer.from(path) } : { sessionId };
    return { type: 'ZookeeperSessionRecord', timeoutMs: 1, attachment: 1, ...again };
  }
  if (what === 'end') return sessionId === undefined ? nothing : { type: 'EndZookeeperSessionRecord', sessionId };
  const known = znodes.znode(path);
  const parent = znodes.znode(path.slice(0, path.lastIndexOf('/')) || '/');
  const change = ((): ZnodeChange | undefined => {
    if (what === 'create') {
      const canBe = known === undefined && parent !== undefined && parent.lifetime.sessionId === undefined;
      const lifetime = sessionId === undefined ? {} : { sessionId };
      return canBe ? { kind: 'create', path, data: Buffer.from(path), acl: ACL, lifetime } : undefined;
    }
    if (known === undefined) return undefined;
    if (what === 'delete') return known.children.size === 0 ? { kind: 'delete', path } : undefined;
    return what === 'data' ? { kind: 'data', path, data: undefined } : { kind: 'acl', path, acl: [] };
  })();
  return change === undefined ? nothing : { type: 'ZnodeTransactionRecord', timeMs: 5, changes: [change] };
}

/** The paths that exist after applying the events to the previous paths. */
function pathsAfterEvents(
  before: MetadataImage,
  events: readonly { readonly type: string; readonly path: string }[],
): string[] {
  const paths = new Set(before.znodes.paths());
  for (const { type, path } of events) {
    if (type === 'NodeDeleted') paths.delete(path);
    else paths.add(path);
  }
  return [...paths].sort();
}

describe('the znodes of clients', () => {
  it('are equal after replaying the log and after loading a snapshot, and both produce correct events', () => {
    fc.assert(
      fc.property(fc.array(steps, { maxLength: 60 }), fc.nat(60), (script, seen) => {
        let image = emptyImage;
        let former = emptyImage;
        script.forEach((step, index) => {
          if (index === seen) former = image;
          const delta = createDelta(image);
          delta.replay(fitting(image, step), offset(index), 1);
          const next = delta.apply();
          expect(pathsAfterEvents(image, delta.znodeEvents)).toEqual([...next.znodes.paths()].sort());
          image = next;
        });
        const snapshot = createSnapshotDelta(former, image.provenance);
        for (const record of imageRecords(image)) snapshot.load(record);
        const loaded = snapshot.apply();
        expect([imageDigest(loaded), isSameImage(loaded, image)]).toEqual([imageDigest(image), true]);
        expect(pathsAfterEvents(former, snapshot.znodeEvents)).toEqual([...image.znodes.paths()].sort());
        const owned = [...image.znodes.sessions()].flatMap(({ ephemerals }) => [...ephemerals]).sort();
        const ephemeral = [...image.znodes.paths()].filter(
          (path) => image.znodes.existing(path).lifetime.sessionId !== undefined,
        );
        expect(owned).toEqual(ephemeral.sort());
      }),
    );
  });

  it('use no memory once they are deleted', () => {
    const step = (image: MetadataImage, at: number, ...changes: ZnodeChange[]): MetadataImage => {
      const delta = createDelta(image);
      delta.replay({ type: 'ZnodeTransactionRecord', timeMs: at, changes }, offset(at), 1);
      return delta.apply();
    };
    const made = step(emptyImage, 1, { kind: 'create', path: '/a', data: Buffer.alloc(1000), acl: ACL, lifetime: {} });
    expect(made.znodes.sizeInBytes).toBeGreaterThan(1000);
    const changed = step(made, 2, { kind: 'data', path: '/a', data: undefined }, { kind: 'acl', path: '/a', acl: [] });
    expect(step(changed, 3, { kind: 'delete', path: '/a' }).znodes.sizeInBytes).toBe(emptyImage.znodes.sizeInBytes);
  });
});
