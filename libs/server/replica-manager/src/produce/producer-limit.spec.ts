import { NO_EPOCH, offset, producerId } from '@milena/model';
import { encodeBatch } from '@milena/record-batch';
import { replicaOn } from '../testing';
import { ReplicaFixture } from '../testing/replica-fixture';

const OTHERS = 100_000;
const FIRST = { producer: { id: 1, sequence: 0 } };
const NEW = { producer: { id: 2, sequence: 0 } };

/** A partition in which producer 1 has written offset 0, and then 100,000 other producers have written. */
async function crowdedPartition(config: Record<string, string> = {}): Promise<ReplicaFixture> {
  const fixture = new ReplicaFixture({ config });
  await fixture.start(1, 2);
  fixture.createTopic([1, 2]);
  await fixture.time.advance(100);
  await fixture.produced(1, ['first'], FIRST);
  const { asLeader } = replicaOn(fixture, 1);
  const fields = { baseOffset: offset(0), partitionLeaderEpoch: NO_EPOCH, producerEpoch: 0, baseSequence: 0 };
  const common = { ...fields, timestamp: fixture.time.clock.wallMs(), records: [{ value: null }] };
  for (let index = 0; index < OTHERS; index += 1) {
    const appended = asLeader.append(encodeBatch({ ...common, producerId: producerId(1_000 + index) }));
    if (!appended.ok) throw new Error(appended.error.message);
  }
  await fixture.produced(1, ['replicated']);
  return fixture;
}

function configure(fixture: ReplicaFixture, name: string, value: number): Promise<void> {
  fixture.log.append([{ type: 'ConfigRecord', resourceType: 'BROKER', resourceName: '', name, value: `${value}` }]);
  return fixture.time.advance(2_000);
}

it('a retry is recognized after 100,000 other producers, also by a follower that has restarted', async () => {
  const fixture = await crowdedPartition();
  expect(await fixture.produced(1, ['first'], FIRST)).toMatchObject({ error: 'NONE', baseOffset: 0 });
  replicaOn(fixture, 2).log.roll();
  await fixture.time.advance(1_000);
  fixture.kill(2);
  await fixture.start(2);
  fixture.changePartition({ leader: 2, isr: [2] });
  await fixture.time.advance(1_000);
  expect(await fixture.produced(2, ['first'], FIRST)).toMatchObject({ error: 'NONE', baseOffset: 0 });
  expect(await fixture.produced(2, ['new'], NEW)).toMatchObject({ error: 'NONE', baseOffset: OTHERS + 2 });
}, 120_000);

it('at producer.ids.max only new producers are rejected, until it is raised or others expire', async () => {
  const fixture = await crowdedPartition({
    'producer.ids.max': `${OTHERS + 1}`,
    'log.retention.check.interval.ms': '1000',
  });
  const errorOf = async (producer?: { id: number; sequence: number }) =>
    (await fixture.produced(1, ['value'], producer && { producer })).error;
  expect(await fixture.produced(1, ['new'], NEW)).toMatchObject({
    error: 'POLICY_VIOLATION',
    message: expect.stringContaining('producer.ids.max (100001)'),
  });
  expect([await errorOf({ id: 1, sequence: 1 }), await errorOf()]).toEqual(['NONE', 'NONE']);
  await configure(fixture, 'producer.ids.max', OTHERS + 2);
  expect([await errorOf(NEW.producer), await errorOf({ id: 3, sequence: 0 })]).toEqual(['NONE', 'POLICY_VIOLATION']);
  await configure(fixture, 'producer.ids.max', 0);
  await configure(fixture, 'producer.id.expiration.ms', 1);
  expect(await errorOf({ id: 3, sequence: 0 })).toBe('NONE');
}, 120_000);
