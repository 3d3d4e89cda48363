import { bytesNow } from '@milena/bytes';
import { BrokerScene, valuesOf } from '../../testing/broker-scene';

describe('a consumer fetch', () => {
  test('defers reading a large response from the log until it is sent', async () => {
    const scene = new BrokerScene();
    await scene.start(1);
    scene.createTopic([1]);
    await scene.time.advance(100);
    const values = Array.from({ length: 20 }, (_, index) => `${index}`.padEnd(20_000));
    for (const value of values) await scene.produced(1, [value]);
    const records = scene.fetch(1, 0).outcome?.records ?? Buffer.alloc(0);
    expect(Buffer.isBuffer(records)).toBe(false);
    expect(valuesOf(bytesNow(records))).toEqual(values);
  });
});
