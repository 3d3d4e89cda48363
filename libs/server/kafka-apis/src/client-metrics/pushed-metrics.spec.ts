import { MalformedInput } from '@milena/bytes';
import { noMeter, type ReadMetric } from '@milena/platform';
import fc from 'fast-check';
import { readMetricsData } from './metrics-data';
import { PushedMetrics } from './pushed-metrics';

const field = (number: number, ...parts: readonly Buffer[]): Buffer => {
  const content = Buffer.concat(parts);
  return Buffer.concat([Buffer.from([number * 8 + 2, content.length]), content]);
};
const fixed = (number: number, write: (bytes: Buffer) => void): Buffer => {
  const bytes = Buffer.alloc(9);
  bytes[0] = number * 8 + 1;
  write(bytes);
  return bytes;
};
const text = (number: number, value: string) => field(number, Buffer.from(value));
const attribute = field(7, text(1, 'node-id'), field(2, text(1, 'n1')));
const gauge = field(
  5,
  field(
    1,
    fixed(4, (bytes) => bytes.writeDoubleLE(1.5, 1)),
    attribute,
  ),
);
const isMonotonic = Buffer.from([3 * 8, 1]);
const sum = field(
  7,
  field(
    1,
    fixed(6, (bytes) => bytes.writeBigInt64LE(-7n, 1)),
  ),
  isMonotonic,
);
const data = field(1, field(2, field(2, text(1, 'a.rate'), gauge), field(2, text(1, 'a.total'), sum)));

const SAMPLES = [
  { metric: 'a.rate', labels: { node_id: 'n1' }, value: 1.5 },
  { metric: 'a.total', labels: {}, value: -7 },
];

describe('readMetricsData', () => {
  it('reads gauges and sums with their attributes, up to the sample limit', () => {
    expect(readMetricsData(data, 10)).toEqual(SAMPLES);
    expect(readMetricsData(data, 1)).toEqual(SAMPLES.slice(0, 1));
  });

  it('throws only MalformedInput on corrupt bytes', () => {
    fc.assert(
      fc.property(fc.nat(data.length - 1), fc.integer({ min: 0, max: 255 }), (at, byte) => {
        const corrupt = Buffer.from(data);
        corrupt[at] = byte;
        try {
          readMetricsData(corrupt, 10);
        } catch (error) {
          expect(error).toBeInstanceOf(MalformedInput);
        }
      }),
      { seed: 1, numRuns: 500 },
    );
  });
});

it('exposes the latest push of a client until it expires', () => {
  let nowMs = 0;
  let read: ReadMetric = () => [];
  const meter = { ...noMeter, gauge: (_name: string, _help: string, requested: ReadMetric) => void (read = requested) };
  const pushed = new PushedMetrics(meter, () => nowMs);
  const client = { instanceId: 'AAAAAAAAAAAAAAAAAAAABQ', clientId: 'app' };
  const capacity = pushed.capacityFor(client.instanceId);
  pushed.replace(client, SAMPLES, 100);
  pushed.replace(client, SAMPLES.slice(0, 1), 100);
  const labels = { node_id: 'n1', metric: 'a.rate', client_id: 'app', client_instance_id: client.instanceId };
  expect(read()).toEqual([{ labels, value: 1.5 }]);
  expect(pushed.capacityFor('AAAAAAAAAAAAAAAAAAAABg')).toBe(capacity - 1);
  nowMs = 100;
  expect(read()).toEqual([]);
  expect(pushed.capacityFor(client.instanceId)).toBe(capacity);
});
