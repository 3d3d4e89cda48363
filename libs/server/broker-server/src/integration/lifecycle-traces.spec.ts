import { createRecordingTracer } from '@milena/platform/testing';
import { BrokerFixture } from '../testing/broker-fixture';

function setUp() {
  const tracer = createRecordingTracer();
  const fixture = new BrokerFixture({ tracerOf: () => tracer });
  /** The outlines of the traces whose root has this name and has ended. */
  const traces = (root: string) =>
    tracer.spans.filter(({ name, endMs }) => name === root && endMs !== undefined).map((span) => tracer.outline(span));
  return { tracer, fixture, traces };
}

test('a start is one trace, and the idle broker makes no more spans', async () => {
  const { tracer, fixture, traces } = setUp();
  await fixture.start(1);
  expect(traces('broker start')).toEqual([['broker start', '  catch up with the metadata log']]);
  tracer.spans.length = 0;
  await fixture.time.advance(60_000);
  expect(tracer.spans).toEqual([]);
});

test('a start fails when the broker is stopped before a controller responds', async () => {
  const { fixture, traces } = setUp();
  fixture.controller.isDown = true;
  const { server } = await fixture.launch(1);
  await fixture.time.resolve(server.stop());
  expect(traces('broker start')).toEqual([['broker start [broker stopped]']]);
});

test.each([
  ['succeeds', false, 'broker shutdown'],
  ['finds no controller', true, 'broker shutdown [no active controller]'],
])('a controlled shutdown that %s is one trace', async (_name, isDown, root) => {
  const { fixture, traces } = setUp();
  await fixture.start(1);
  fixture.controller.isDown = isDown;
  await fixture.time.resolve(fixture.broker(1).server.beginControlledShutdown(), 120_000);
  expect(traces('broker shutdown').map(([first]) => first)).toEqual([root]);
});

test('each AlterPartition request is a trace, which fails if the request does', async () => {
  const { tracer, fixture, traces } = setUp();
  await fixture.start(1, 2);
  fixture.controller.losesIsrChanges = true;
  fixture.createTopic([1, 2], { isr: [1] });
  await fixture.time.advance(3_000);
  fixture.controller.losesIsrChanges = false;
  await fixture.time.advance(10_000);
  expect(traces('ISR change')).toEqual([
    ['ISR change [REQUEST_TIMED_OUT]', '  expand ISR [REQUEST_TIMED_OUT]'],
    ['ISR change', '  expand ISR'],
  ]);
  expect(tracer.spans.find(({ name }) => name === 'expand ISR')?.attributes).toMatchObject({
    'messaging.destination.name': 'events',
    'milena.isr': '1,2',
  });
});
