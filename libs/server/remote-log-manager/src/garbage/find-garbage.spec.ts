import { offset, success } from '@milena/model';
import { createMemoryObjectService, createSeededRandom, createVirtualTime } from '@milena/platform/testing';
import { markerKey, newObjectName, objectKey, writeSegment, type ParsedKey } from '@milena/remote-log';
import { sourceBatch, TOPIC } from '@milena/replica-manager/testing';
import type { HeldRecords, SweepBasis } from './classify-object';
import { findGarbage, type CommittedLog } from './find-garbage';

const URL = 's3://bucket';
const PARTITION = { topicId: TOPIC.id, partition: 0 };
const BASIS = { version: 5, leaderEpoch: 3, ownerTag: 'aaaaaaaa' };
const OTHER_OWNER = 'bbbbbbbb';
const NOW_MS = 1_000;

/** The objects of a partition whose committed manifest has one segment. */
class Bucket {
  readonly time = createVirtualTime();
  readonly service = createMemoryObjectService(this.time.timers);
  readonly #access = { store: this.service.open(URL), partition: PARTITION, signal: new AbortController().signal };
  readonly #random = createSeededRandom(1);
  manifest: CommittedLog['manifest'];

  static async committed(): Promise<Bucket> {
    const bucket = new Bucket();
    const segment = await bucket.upload();
    const { name } = segment;
    bucket.manifest = { ...PARTITION, name, topicName: '', startOffset: offset(0), pages: [], segments: [segment] };
    bucket.put(objectKey(PARTITION, name, 'manifest'));
    return bucket;
  }

  name(origin: Partial<SweepBasis> = {}): string {
    return newObjectName({ ...BASIS, ...origin }, this.#random);
  }

  put(key: string): string {
    this.service.objects.set(`${URL}/${key}`, Buffer.of(1));
    return key;
  }

  lose(name: string, kind: ParsedKey['kind']): void {
    this.service.objects.delete(`${URL}/${objectKey(PARTITION, name, kind)}`);
  }

  /** Writes a segment with the offsets 0..9. */
  async upload(origin: Partial<SweepBasis> = {}) {
    const batch = sourceBatch(0, 0, { records: 10 });
    const source = {
      startOffset: offset(0),
      endOffset: offset(10),
      sizeBytes: batch.length,
      lastEpoch: 0,
      retentionTimestamp: 0,
      abortedTransactions: [],
      epochs: [],
      producerSnapshot: Buffer.alloc(0),
      async *slices() {
        yield await Promise.resolve(success(batch));
      },
    };
    const pacer = { pieceBytesMax: () => Infinity, pause: () => Promise.resolve(true) };
    const upload = { name: this.name(origin), previous: '', source, chunkBytes: 1_000, pacer };
    const written = await this.time.resolve(writeSegment(this.#access, upload));
    if (!written.ok) throw new Error('the upload failed');
    return written.value;
  }

  /** By default, the leader's log has every record. */
  find(held: Partial<HeldRecords> = {}, changes: Partial<CommittedLog> = {}) {
    const known = { manifest: this.manifest, queuedKeys: new Set<string>(), failedNames: new Set<string>() };
    const log = { logStartOffset: 0, isComplete: true, has: () => true, ...held };
    const committed = { ...BASIS, ...known, nowMs: NOW_MS, held: () => log, ...changes };
    return this.time.resolve(findGarbage(this.#access, committed));
  }

  async sweep(...args: Parameters<Bucket['find']>) {
    const found = await this.find(...args);
    if (!found.ok) throw new Error(found.error.message);
    return found.value;
  }
}

const keysOf = (name: string) => [objectKey(PARTITION, name, 'index'), objectKey(PARTITION, name, 'log')];
const NOTHING = {
  garbage: [],
  ofOtherOwners: [],
  unexplained: [],
  isComplete: true,
  hasUndecided: false,
  lacksManifest: false,
  missingKeys: [],
};

describe('findGarbage', () => {
  it('ignores committed objects, queued ones, and keys that Milena does not write', async () => {
    const bucket = await Bucket.committed();
    const queued = bucket.put(objectKey(PARTITION, bucket.name(), 'page'));
    bucket.put(objectKey(PARTITION, 'notes', 'log'));
    expect(await bucket.sweep({}, { queuedKeys: new Set([queued]) })).toEqual(NOTHING);
    expect(await new Bucket().sweep()).toEqual(NOTHING);
  });

  it.each([
    [{}, 'garbage'],
    [{ version: 6, leaderEpoch: 2 }, 'garbage'],
    [{ version: 6 }, 'undecided'],
    [{ leaderEpoch: 4 }, 'ignored'],
    [{ ownerTag: OTHER_OWNER }, 'foreign'],
  ])('takes a manifest that was written for %j for %s', async (origin, verdict) => {
    const bucket = await Bucket.committed();
    const key = bucket.put(objectKey(PARTITION, bucket.name(origin), 'manifest'));
    expect(await bucket.sweep()).toEqual({
      ...NOTHING,
      garbage: verdict === 'garbage' ? [key] : [],
      ofOtherOwners: verdict === 'foreign' ? [key] : [],
      hasUndecided: verdict === 'undecided',
    });
  });

  it.each<[string, Partial<HeldRecords>, 'intact' | 'interrupted' | 'corrupt' | 'failed', boolean]>([
    ['the log has its records', {}, 'intact', true],
    ['the log lacks its records', { has: () => false }, 'intact', false],
    ['the log may lack earlier records', { isComplete: false }, 'intact', false],
    ['its records were deleted', { isComplete: false, logStartOffset: 10 }, 'intact', true],
    ['not all its records were deleted', { isComplete: false, logStartOffset: 9 }, 'intact', false],
    ['it has no index', { has: () => false }, 'interrupted', true],
    ['it has no index, and the log is incomplete', { isComplete: false }, 'interrupted', false],
    ['its index is corrupt', {}, 'corrupt', false],
    ['this leader has failed to upload it', { has: () => false }, 'failed', true],
  ])('decides on an abandoned segment if %s', async (_name, held, state, isGarbage) => {
    const bucket = await Bucket.committed();
    const { name } = await bucket.upload();
    if (state === 'interrupted') bucket.lose(name, 'index');
    if (state === 'corrupt') bucket.service.corrupt(`${URL}/${objectKey(PARTITION, name, 'index')}`);
    const sweep = await bucket.sweep(held, { failedNames: new Set(state === 'failed' ? [name] : []) });
    expect([sweep.garbage, sweep.unexplained]).toMatchObject(
      isGarbage
        ? [keysOf(name).slice(state === 'interrupted' ? 1 : 0), []]
        : [[], [{ name, isMarked: false, sinceMs: undefined }]],
    );
  });

  it.each(['log', 'manifest'] as const)('retains whatever may replace a committed %s that is lost', async (kind) => {
    const bucket = await Bucket.committed();
    const committed = bucket.manifest!.name;
    const { name } = await bucket.upload();
    for (const each of ['manifest', 'page'] as const) bucket.put(objectKey(PARTITION, name, each));
    const index = bucket.put(objectKey(PARTITION, bucket.name(), 'index'));
    bucket.lose(committed, kind);
    expect(await bucket.sweep()).toMatchObject({
      garbage: [index],
      unexplained: [{ name }],
      isComplete: false,
      lacksManifest: kind === 'manifest',
      missingKeys: kind === 'log' ? [objectKey(PARTITION, committed, kind)] : [],
    });
  });

  it('never explains the segment of another owner', async () => {
    const bucket = await Bucket.committed();
    const { name, sizeBytes, indexBytes } = await bucket.upload({ ownerTag: OTHER_OWNER });
    const unexplained = [{ name, keys: keysOf(name).reverse(), sizeBytes: sizeBytes + indexBytes, isMarked: false }];
    expect(await bucket.sweep()).toEqual({ ...NOTHING, unexplained });
  });

  it.each([
    [[{ sinceMs: 5 }, { sinceMs: NOW_MS }], NOW_MS],
    [[{ sinceMs: 0 }, { sinceMs: NOW_MS + 1 }, { sinceMs: 5, ownerTag: OTHER_OWNER }], undefined],
  ])(
    'retains a segment with the markers %j since %s, and deletes markers without a segment',
    async (marks, sinceMs) => {
      const bucket = await Bucket.committed();
      const { name } = await bucket.upload();
      for (const mark of marks) bucket.put(markerKey(PARTITION, { ...BASIS, name, ...mark }));
      const orphan = bucket.put(markerKey(PARTITION, { ...BASIS, name: bucket.name(), sinceMs: 5 }));
      expect(await bucket.sweep()).toMatchObject({
        garbage: [orphan],
        unexplained: [{ name, isMarked: true, sinceMs }],
      });
    },
  );

  it.each(['list', 'index', 'page'])('decides nothing if the request for the %s fails', async (failing) => {
    const bucket = await Bucket.committed();
    const segment = await bucket.upload();
    if (failing === 'page') bucket.manifest = { ...bucket.manifest!, pages: [{ ...segment, segmentCount: 1 }] };
    else bucket.service.inject({ operation: failing === 'list' ? 'list' : 'get', fault: 'unavailable' });
    expect((await bucket.find()).ok).toBe(false);
  });
});
