import { batchesOf } from '@milena/record-batch';
import { metadataDir } from './storage/format-storage';
import { DriverCluster } from './testing/driver-cluster';

const DIR = metadataDir('/data');
const VALUES = ['a', 'b', 'c', 'd', 'e', 'f'];

/** Commits VALUES. The nodes have no write buffer, from which they would serve the intact batches. */
async function committed(segmentBytes = 256): Promise<{ readonly cluster: DriverCluster; readonly leader: number }> {
  const cluster = await DriverCluster.start({ voters: [1, 2, 3], segmentBytes, bufferBytes: 32 });
  await cluster.activeWithin(5000);
  for (const value of VALUES) await cluster.commit(value);
  await cluster.time.advance(1000);
  return { cluster, leader: cluster.active()?.nodeId ?? 0 };
}

/** Flips bits at position `byte` of the batch that is `before` batches from the end of a node's log. */
function rot(cluster: DriverCluster, nodeId: number, { before = 0, byte = 0, mask = 0x40 }): void {
  const disk = cluster.disk(nodeId);
  const batches = disk
    .list(DIR)
    .filter((name) => name.endsWith('.log'))
    .flatMap((name) => {
      const path = `${DIR}/${name}`;
      let end = 0;
      return [...batchesOf(disk.readDurable(path) ?? Buffer.alloc(0))].map(({ header }) => {
        end += header.sizeInBytes;
        return { path, position: end - header.sizeInBytes };
      });
    });
  const batch = batches.at(-1 - before);
  if (batch !== undefined) disk.flipBits(batch.path, batch.position + byte, mask);
}

/** Base offset, length and epoch are not covered by a batch's CRC. */
const HEADER_BYTES = Array.from({ length: 22 }, (_, byte) => byte);

describe('a committed batch that is corrupted on a running leader', () => {
  it.each(HEADER_BYTES.flatMap((byte) => [0x01, 0x40].map((mask) => ({ byte, mask }))))(
    'is never replicated (byte $byte, mask $mask): the leader stops and fetches it again',
    async (where) => {
      const { cluster, leader } = await committed();
      rot(cluster, leader, { before: 2, ...where });
      await cluster.run(101, 'observer', [leader]);
      expect(await cluster.time.runUntil(() => cluster.node(leader).fatal.length > 0, 5000)).toBe(true);
      expect(cluster.node(leader).fatal).toMatchObject([
        { name: 'UnusableMetadataLog', path: DIR, message: expect.stringContaining('is corrupt') },
      ]);
      cluster.kill(leader);
      await cluster.activeWithin(10_000);
      await cluster.run(leader, 'voter');
      await cluster.commit('g');
      expect(cluster.node(leader).listener.values).toEqual([...VALUES, 'g']);
    },
  );

  it('is not replicated once it has left the write buffer', async () => {
    const cluster = await DriverCluster.start({ voters: [1], bufferBytes: 1024 });
    for (const value of ['a', 'b'.repeat(2000), 'c'.repeat(2000)]) await cluster.commit(value);
    rot(cluster, 1, { before: 2, byte: 30 });
    const { listener } = await cluster.startObserver(101);
    await cluster.time.advance(1000);
    expect(cluster.node(1).fatal).toMatchObject([{ name: 'UnusableMetadataLog' }]);
    expect(listener.values).toEqual([]);
  });

  it.each([0, 16, 30])('prevents a snapshot that ends at it: byte %i', async (byte) => {
    const { cluster, leader } = await committed();
    rot(cluster, leader, { byte });
    expect((await cluster.snapshot(leader)).outcome).toMatchObject({ error: { code: 'KAFKA_STORAGE_ERROR' } });
    expect(cluster.node(leader).fatal).toMatchObject([{ name: 'UnusableMetadataLog' }]);
    expect(cluster.snapshotFiles(leader)).toEqual([]);
  });
});
