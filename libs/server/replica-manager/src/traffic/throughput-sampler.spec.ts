import { noMeter } from '@milena/platform';
import { createVirtualTime } from '@milena/platform/testing';
import { BrokerTraffic } from './broker-traffic';
import { ThroughputSampler } from './throughput-sampler';

const ALL = { topics: [], allTopics: true };
const NONE = { topics: [], allTopics: false };

function sampling() {
  const time = createVirtualTime();
  const traffic = new BrokerTraffic();
  const existing = new Set(['a', 'b']);
  const topicExists = (topic: string): boolean => existing.has(topic);
  const sampler = new ThroughputSampler({ ...time, meter: noMeter, traffic, topicExists });
  sampler.start();
  return { time, traffic, existing, sampler };
}

const rates = (bytesInPerSecond: number, bytesOutPerSecond: number, recordsInPerSecond: number) => ({
  bytesInPerSecond,
  bytesOutPerSecond,
  recordsInPerSecond,
});

it('reports the traffic of each interval, and only the requested topics that were active in the last one', async () => {
  const { time, traffic, sampler } = sampling();
  traffic.produced('a', 500, 10);
  traffic.fetched('b', 50);
  await time.advance(5_000);
  expect(sampler.read({ topics: ['b'], allTopics: false }).topics).toEqual([{ topic: 'b', sample: rates(0, 10, 0) }]);
  traffic.produced('a', 100, 5);
  await time.advance(5_000);
  expect(sampler.read(ALL)).toEqual({
    samples: [rates(20, 0, 1), rates(100, 10, 2)],
    topics: [{ topic: 'a', sample: rates(20, 0, 1) }],
  });
  expect(sampler.read(NONE).topics).toEqual([]);
});

it('forgets a deleted topic, and reports no negative rate when it is re-created', async () => {
  const { time, traffic, existing, sampler } = sampling();
  traffic.produced('a', 500, 10);
  await time.advance(5_000);
  existing.delete('a');
  await time.advance(5_000);
  expect(traffic.topics(new Set(['a'])).size).toBe(0);
  existing.add('a');
  traffic.produced('a', 50, 5);
  await time.advance(5_000);
  expect(sampler.read(ALL).topics).toEqual([{ topic: 'a', sample: rates(10, 0, 1) }]);
});

it('retains five minutes of samples, and takes none after it is closed', async () => {
  const { time, traffic, sampler } = sampling();
  await time.advance(600_000);
  sampler.close();
  traffic.produced('a', 500, 10);
  await time.advance(5_000);
  expect(sampler.read(NONE).samples).toEqual(Array.from({ length: 60 }, () => rates(0, 0, 0)));
});
