import { create } from '@bufbuild/protobuf';
import { GetThroughputResponseSchema } from '@milena/proto/admin/throughput';
import { appendThroughput } from './throughput-samples';

const response = (...rates: number[]) =>
  create(GetThroughputResponseSchema, {
    sampleInterval: { seconds: 5n },
    history: rates.map((bytesInPerSecond) => ({ bytesInPerSecond })),
  });
const first = appendThroughput(undefined, response(10, 20, 30), 100_000);

it('starts with the history of the brokers', () => {
  expect(first).toMatchObject({ timesMs: [90_000, 95_000, 100_000], series: { bytesInPerSecond: [10, 20, 30] } });
});

it('fills in missed samples, and keeps the past when a broker has lost its history', () => {
  const next = appendThroughput(first, response(1, 2, 3, 40, 50), 110_200);
  expect(next.series['bytesInPerSecond']).toEqual([10, 20, 30, 40, 50]);
});

it('adds nothing for a response that follows at once', () => {
  expect(appendThroughput(first, response(10, 20, 30), 101_000)).toBe(first);
});
