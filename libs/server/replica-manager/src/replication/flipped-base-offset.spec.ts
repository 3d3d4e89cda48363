import { TOPIC } from '../testing/cluster-fixture';
import { ReplicaFixture } from '../testing/replica-fixture';

const SEGMENT = `/data/${TOPIC.name}-0/${'0'.repeat(20)}.log`;
/** The least significant byte of a batch's base offset. */
const BASE_OFFSET_LOW_BYTE = 7;

describe.each([
  ['up, beyond the log end offset', 0x10],
  ['up, into its own offsets', 0x01],
  ['down', 0x02],
])('if the base offset of its last batch has moved %s', (_name, mask) => {
  /** Replicates the batches `a b` and `c d` to two brokers. */
  async function replicated() {
    const fixture = new ReplicaFixture();
    await fixture.start(1, 2);
    fixture.createTopic([1, 2]);
    await fixture.time.advance(200);
    await fixture.produced(1, ['a', 'b']);
    const lastBatchAt = fixture.disk(1).open(SEGMENT).size();
    await fixture.produced(1, ['c', 'd']);
    return { fixture, flip: () => fixture.disk(1).flipBits(SEGMENT, lastBatchAt + BASE_OFFSET_LOW_BYTE, mask) };
  }

  async function expectIntactReplicas(fixture: ReplicaFixture): Promise<void> {
    await fixture.time.runUntil(() => fixture.partition.isr.length === 2, 60_000);
    for (const leader of [1, 2]) {
      fixture.changePartition({ leader });
      await fixture.time.advance(1000);
      expect(fixture.latest(leader)).toMatchObject({ offset: 4 });
      expect(await fixture.readable(leader)).toEqual(['a', 'b', 'c', 'd']);
    }
  }

  test('a broker fetches the batch again after a clean shutdown', async () => {
    const { fixture, flip } = await replicated();
    const { server } = fixture.broker(1);
    await fixture.time.resolve(server.beginControlledShutdown());
    await fixture.time.resolve(server.stop());
    fixture.kill(1);
    flip();
    await fixture.start(1);
    await expectIntactReplicas(fixture);
  });

  test.each([[[1]], [[1, 2]]])('a broker fetches the batch again after a crash of brokers %j', async (killed) => {
    const { fixture, flip } = await replicated();
    for (const id of killed) fixture.kill(id);
    await fixture.time.advance(20_000);
    flip();
    await fixture.start(...killed);
    await expectIntactReplicas(fixture);
  });
});
