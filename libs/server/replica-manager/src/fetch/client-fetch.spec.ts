import { materializeBytes } from '@milena/bytes';
import { valuesOf } from '../testing/cluster-fixture';
import { ReplicaFixture } from '../testing/replica-fixture';

describe('a consumer fetch', () => {
  test('defers reading a large response from the log until it is sent', async () => {
    const fixture = new ReplicaFixture();
    await fixture.start(1);
    fixture.createTopic([1]);
    await fixture.time.advance(100);
    const values = Array.from({ length: 20 }, (_, index) => `${index}`.padEnd(20_000));
    for (const value of values) await fixture.produced(1, [value]);
    const records = fixture.fetch(1, 0).outcome?.records ?? Buffer.alloc(0);
    expect(Buffer.isBuffer(records)).toBe(false);
    expect(valuesOf(materializeBytes(records))).toEqual(values);
  });
});
