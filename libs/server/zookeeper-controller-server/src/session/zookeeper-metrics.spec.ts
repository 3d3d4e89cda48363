import { timestampMs } from '@milena/model';
import { noMeter } from '@milena/platform';
import { callTo } from '@milena/zookeeper';
import { ZookeeperMetrics } from './zookeeper-metrics';

describe('ZookeeperMetrics', () => {
  it('counts written znodes, including those in multis, and records request latency', async () => {
    const written: Record<string, number> = {};
    const latencies: number[] = [];
    const meter = {
      ...noMeter,
      counter: (_name: string, _help: string, { operation = '' } = {}) => ({
        add: (amount: number) => void (written[operation] = (written[operation] ?? 0) + amount),
      }),
      quantiles: () => ({ record: (value: number) => void latencies.push(value) }),
    };
    let nowMs = 0;
    const metrics = new ZookeeperMetrics(meter, { monotonicMs: () => nowMs, wallMs: () => timestampMs(0) });
    const responded = <Value>(value: Value) => {
      nowMs += 3;
      return Promise.resolve({ ok: true, value } as const);
    };
    const multi = callTo.multi([
      callTo.check('/e'),
      callTo.create('/a'),
      callTo.create('/b'),
      callTo.setData('/c', undefined),
    ]);
    await metrics.observe(multi, () => responded([] as never));
    await metrics.observe(callTo.delete('/a'), () => responded(undefined));
    await metrics.observe(callTo.exists('/a'), () => responded(undefined));
    await metrics.observe(callTo.create('/a'), () => Promise.resolve({ ok: false, error: 'NodeExists' }));
    expect(written).toEqual({ create: 2, setData: 1, delete: 1 });
    expect(latencies).toEqual([3, 3, 3, 0]);
  });
});
