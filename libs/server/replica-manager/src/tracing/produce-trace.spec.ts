import { noTracer } from '@milena/platform';
import { createRecordingTracer } from '@milena/platform/testing';
import { ReplicaFixture } from '../testing/replica-fixture';

const FETCH = 'Fetch';

/** Starts three brokers that replicate one partition, led by broker 1. Their fetches are parked. */
async function tracedReplicas(untracedBroker?: number) {
  const tracer = createRecordingTracer({ monotonicMs: (): number => fixture.time.nowMs() });
  const fixture: ReplicaFixture = new ReplicaFixture({
    tracerOf: (id) => (id === untracedBroker ? noTracer : tracer.of(`${id}`)),
  });
  await fixture.start(1, 2, 3);
  fixture.createTopic([1, 2, 3]);
  await fixture.time.advance(300);
  tracer.spans.length = 0;
  function produce(options: Parameters<ReplicaFixture['produce']>[2] = {}) {
    const trace = tracer.of('1').startSpan('produce').context;
    const root = tracer.spans.at(-1)!;
    fixture.produce(1, ['a', 'b'], { ...options, trace });
    return {
      outline: () => tracer.outline(root),
      spans: () => tracer.spans.filter((span) => span.traceId === root.traceId && span !== root),
    };
  }
  return { fixture, tracer, produce };
}

const follower = (id: number) => [
  `    ${id}: replicate`,
  `      ${id}: ${FETCH}`,
  `        1: ${FETCH}`,
  `      ${id}: append`,
];
const LEADER = ['1: produce', '  1: append', '  1: wait for replication'];
const HIGH_WATERMARK = '    1: advance high watermark';
const COMPLETE = [...LEADER, ...follower(2), ...follower(3), HIGH_WATERMARK];

describe('the trace of a produce with acks=all', () => {
  test("shows each follower's Fetch and append, and the high watermark, without the long poll", async () => {
    const { fixture, produce } = await tracedReplicas();
    const startMs = fixture.time.nowMs();
    const { outline, spans } = produce();
    await fixture.time.advance(2_000);
    expect(outline()).toEqual(COMPLETE);
    expect(spans().at(-1)?.attributes).toMatchObject({ 'messaging.kafka.offset': 0, 'milena.high_watermark': 2 });
    for (const span of spans()) {
      expect(span.startMs).toBeGreaterThan(startMs - 10);
      expect(span.endMs).toBeLessThan(startMs + 10);
    }
  });

  test('is complete for each of several requests that one Fetch replicates', async () => {
    const { fixture, produce } = await tracedReplicas();
    const traces = [produce(), produce(), produce()];
    await fixture.time.advance(100);
    for (const { outline } of traces) expect(outline().sort()).toEqual([...COMPLETE].sort());
  });

  test('lacks only the spans of a follower that does not trace', async () => {
    const { fixture, produce } = await tracedReplicas(3);
    const { outline } = produce();
    await fixture.time.advance(100);
    expect(outline()).toEqual([...LEADER, ...follower(2), HIGH_WATERMARK]);
  });

  test('shows a timeout, and gets no spans from a follower that catches up afterwards', async () => {
    const { fixture, produce } = await tracedReplicas();
    fixture.kill(3);
    const { outline } = produce({ timeoutMs: 200 });
    await fixture.time.advance(1_000);
    await fixture.start(3);
    await fixture.time.advance(2_000);
    expect(outline()).toEqual([
      '1: produce',
      '  1: append',
      '  1: wait for replication [REQUEST_TIMED_OUT]',
      ...follower(2),
    ]);
  });

  test('ends when the next leader does not commit the records in time', async () => {
    const { fixture, produce } = await tracedReplicas();
    fixture.kill(3);
    const { outline, spans } = produce();
    fixture.changePartition({ leader: 2 });
    await fixture.time.advance(3_000);
    expect(outline()).toContain('  1: wait for replication [NOT_LEADER_OR_FOLLOWER]');
    expect(spans().filter(({ endMs }) => endMs === undefined)).toEqual([]);
  });

  test('does not exist for idle fetches and untraced requests', async () => {
    const { fixture, tracer } = await tracedReplicas();
    await fixture.produced(1, ['a']);
    await fixture.time.advance(5_000);
    expect(tracer.spans).toEqual([]);
  });
});
