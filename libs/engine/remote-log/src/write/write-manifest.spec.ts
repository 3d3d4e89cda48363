import { offset, uuidFromBytes } from '@milena/model';
import { createMemoryObjectService, createSeededRandom, createVirtualTime } from '@milena/platform/testing';
import { findSegment, referencedKeys, type PageLoader } from '../find-segment';
import { combineRanges, stateOfManifest, type Manifest, type RemoteSegment } from '../format/manifest';
import { decodeManifest, encodeManifest } from '../format/manifest-codec';
import { newObjectName, objectKey, parseObjectKey } from '../format/object-keys';
import { readPage } from '../read-objects';
import type { RemoteResult } from '../remote-result';
import { writeManifest } from './write-manifest';

const URL = 's3://bucket/prefix';
const partition = { topicId: uuidFromBytes(Buffer.alloc(16, 3)), partition: 12 };
const nameOf = (version: number): string =>
  newObjectName({ version, leaderEpoch: 4, ownerTag: '' }, createSeededRandom(version));

/** Segment `index` has ten offsets and 100 bytes. Only segment 1 has a timestamp that is out of order. */
function segment(index: number): RemoteSegment {
  const timestamp = index === 1 ? 5_500 : 1_000 * index;
  const timestamps = { minTimestamp: timestamp, maxTimestamp: timestamp, retentionTimestamp: timestamp };
  const offsets = { baseOffset: offset(10 * index), endOffset: offset(10 * index + 10) };
  return { name: nameOf(index), ...offsets, ...timestamps, sizeBytes: 100, lastEpoch: 4, indexBytes: 50, indexCrc: 7 };
}

function valueOf<T>(result: RemoteResult<T>): T {
  if (!result.ok) throw new Error(result.error.message);
  return result.value;
}

/** Ten segments in pages of three. */
async function setUp() {
  const time = createVirtualTime();
  const service = createMemoryObjectService(time.timers);
  const access = { store: service.open(URL), partition, signal: new AbortController().signal };
  const loadPage: PageLoader = (page) => readPage(access, page);
  const write = async (previous: Manifest | undefined, version: number, start: number, added?: RemoteSegment) => {
    const change = { name: nameOf(version), topicName: 'orders', startOffset: offset(start), segmentsPerPage: 3 };
    return valueOf(await time.resolve(writeManifest(access, { ...change, previous, added, loadPage })));
  };
  let { manifest } = await write(undefined, 0, 0, segment(0));
  for (let index = 1; index < 10; index += 1) ({ manifest } = await write(manifest, index, 0, segment(index)));
  const find = async (from: number, timestamp = -1) =>
    valueOf(await time.resolve(findSegment(manifest, { from: offset(from), timestamp }, loadPage)))?.baseOffset;
  const keysOf = async (of: Manifest) => valueOf(await time.resolve(referencedKeys(of, loadPage)));
  return { service, manifest, write, find, keysOf };
}

describe('a manifest', () => {
  it('finds a segment by offset or by time through its pages', async () => {
    const { find } = await setUp();
    expect([await find(0), await find(39), await find(90), await find(100)]).toEqual([0, 30, 90, undefined]);
    expect([await find(0, 5_200), await find(20, 5_200), await find(0, 9_001)]).toEqual([10, 60, undefined]);
  });

  it('names exactly the objects that a higher start replaces, and yields the state of its commit', async () => {
    const { manifest, write, keysOf } = await setUp();
    const trimmed = await write(manifest, 10, 45);
    const retained = await keysOf(trimmed.manifest);
    const dropped = (await keysOf(manifest)).filter((key) => !retained.includes(key));
    expect([...trimmed.replacedKeys].sort()).toEqual(dropped.sort());
    expect(stateOfManifest(trimmed.manifest)).toEqual({
      version: 10,
      startOffset: 45,
      endOffset: 100,
      lastEpoch: 4,
      sizeBytes: 600,
      segmentCount: 6,
      maxTimestamp: 9_000,
      manifest: nameOf(10),
    });
  });

  it('can be continued and trimmed although a page is lost', async () => {
    const { manifest, write, service } = await setUp();
    service.objects.delete(`${URL}/${objectKey(partition, nameOf(3), 'page')}`);
    const inside = await write(manifest, 10, 15, segment(10));
    expect(stateOfManifest((await write(inside.manifest, 11, 30)).manifest)).toMatchObject({ segmentCount: 8 });
  });

  it('stays small with 100,000 segments, and needs one page to find one', async () => {
    const pages = Array.from({ length: 782 }, (_, page) => ({
      ...combineRanges(nameOf(page), [segment(128 * page), segment(128 * page + 127)]),
      segmentCount: 128,
    }));
    const large = {
      ...partition,
      name: nameOf(782),
      topicName: 't',
      startOffset: offset(0),
      pages,
      segments: [segment(100_096)],
    };
    const bytes = encodeManifest(large);
    expect(bytes.length).toBeLessThan(64 * 1024);
    const loaded: string[] = [];
    const loadPage: PageLoader = ({ name }) => (
      loaded.push(name),
      Promise.resolve({ ok: true, value: [segment(50_000)] })
    );
    await findSegment(valueOf(decodeManifest(partition, large.name, bytes)), { from: offset(500_000) }, loadPage);
    expect(loaded).toEqual([nameOf(390)]);
  });

  it('is rejected if a byte is changed or missing, if it is another object, or if its segments have a gap', async () => {
    const { manifest } = await setUp();
    const bytes = encodeManifest(manifest);
    const kindOf = (input: Buffer, of = partition): string => {
      const decoded = decodeManifest(of, manifest.name, input);
      return decoded.ok ? 'ok' : decoded.error.kind;
    };
    const changed = Array.from(bytes, (byte, at) => Buffer.from(bytes).fill(byte ^ 1, at, at + 1));
    const truncated = Array.from(bytes, (_, at) => bytes.subarray(0, at));
    const invalid = [
      { segments: [segment(10)] },
      { segments: [{ ...segment(9), name: '../x' }] },
      { startOffset: offset(30) },
    ];
    const inputs = [...changed, ...truncated, ...invalid.map((fields) => encodeManifest({ ...manifest, ...fields }))];
    expect(new Set(inputs.map((input) => kindOf(input)))).toEqual(new Set(['corrupt']));
    expect([kindOf(bytes), kindOf(bytes, { ...partition, partition: 1 })]).toEqual(['ok', 'corrupt']);
  });
});

describe('an object key', () => {
  it('has the partition, the version and the leader epoch, and no other key passes for one', () => {
    const key = objectKey(partition, nameOf(77), 'index');
    expect(parseObjectKey(key)).toEqual({
      ...partition,
      name: nameOf(77),
      kind: 'index',
      version: 77,
      leaderEpoch: 4,
      ownerTag: '00000000',
    });
    const others = [`${key}.bak`, `x/${key}`, key.replace('/12/', '/012/'), key.replace(partition.topicId, 'orders')];
    expect(others.map(parseObjectKey)).toEqual(others.map(() => undefined));
  });
});
