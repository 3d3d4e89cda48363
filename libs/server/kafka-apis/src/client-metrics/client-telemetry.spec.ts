import { apiVersions, getTelemetrySubscriptions, pushTelemetry } from '@milena/kafka-protocol';
import { errorName, ZERO_UUID } from '@milena/model';
import { FakeBroker } from '../testing/fake-broker';

const KEYS = { type: 'ConfigRecord', resourceType: 'CLIENT_METRICS' } as const;

function subscribed(configs: Readonly<Record<string, Readonly<Record<string, string>>>>): FakeBroker {
  const broker = new FakeBroker();
  for (const [resourceName, entries] of Object.entries(configs)) {
    broker.commit(Object.entries(entries).map(([name, value]) => ({ ...KEYS, resourceName, name, value })));
  }
  return broker;
}

const subscribe = (broker: FakeBroker, clientInstanceId = ZERO_UUID) =>
  broker.call(getTelemetrySubscriptions, 0, { clientInstanceId });

/** Sends PushTelemetry; by default with empty metrics, which are a valid MetricsData. */
async function push(broker: FakeBroker, more: Partial<Parameters<typeof broker.call<typeof pushTelemetry>>[2]>) {
  const request = { subscriptionId: 0, terminating: false, compressionType: 0, metrics: Buffer.alloc(0) };
  const response = await broker.call(pushTelemetry, 0, { clientInstanceId: ZERO_UUID, ...request, ...more });
  return errorName(response.errorCode);
}

describe('GetTelemetrySubscriptions', () => {
  it('requests no metrics if no subscription is configured, and assigns a client instance id', async () => {
    const response = await subscribe(new FakeBroker());
    expect(response).toMatchObject({ errorCode: 0, requestedMetrics: [], pushIntervalMs: 300_000 });
    expect(response.clientInstanceId).not.toBe(ZERO_UUID);
  });

  it('combines the subscriptions that match the client, at their shortest interval', async () => {
    const broker = subscribed({
      all: { metrics: 'org.apache.kafka.producer.', 'interval.ms': '5000' },
      spec: { metrics: 'org.apache.kafka.consumer.', match: 'client_id=sp.*,client_software_name=java' },
      others: { metrics: '*', match: 'client_id=spe', 'interval.ms': '100' },
    });
    await broker.call(apiVersions, 3, { clientSoftwareName: 'java', clientSoftwareVersion: '4.4.0' });
    expect(await subscribe(broker)).toMatchObject({
      pushIntervalMs: 5000,
      requestedMetrics: ['org.apache.kafka.consumer.', 'org.apache.kafka.producer.'],
    });
  });

  it('is served once per push interval', async () => {
    const broker = new FakeBroker();
    const { clientInstanceId } = await subscribe(broker);
    const again = await subscribe(broker, clientInstanceId);
    expect(errorName(again.errorCode)).toBe('THROTTLING_QUOTA_EXCEEDED');
  });
});

describe('PushTelemetry', () => {
  it('is accepted once per interval, and once more as the terminating push', async () => {
    const broker = new FakeBroker();
    const { clientInstanceId, subscriptionId } = await subscribe(broker);
    const own = { clientInstanceId, subscriptionId };
    expect(await push(broker, own)).toBe('NONE');
    expect(await push(broker, own)).toBe('THROTTLING_QUOTA_EXCEEDED');
    expect(await push(broker, { ...own, terminating: true })).toBe('NONE');
    expect(await push(broker, { ...own, terminating: true })).toBe('INVALID_REQUEST');
  });

  it('with an outdated subscription id lets the client request the subscription again immediately', async () => {
    const broker = new FakeBroker();
    const { clientInstanceId, subscriptionId } = await subscribe(broker);
    expect(await push(broker, { clientInstanceId, subscriptionId: subscriptionId ^ 1 })).toBe(
      'UNKNOWN_SUBSCRIPTION_ID',
    );
    expect((await subscribe(broker, clientInstanceId)).errorCode).toBe(0);
  });

  it.each([
    ['no id', { clientInstanceId: ZERO_UUID }, 'INVALID_REQUEST'],
    ['an unknown codec', { compressionType: 9 }, 'UNSUPPORTED_COMPRESSION_TYPE'],
    ['corrupt bytes', { compressionType: 4, metrics: Buffer.from('no zstd') }, 'INVALID_RECORD'],
    ['no metrics at all', { metrics: Buffer.from([0x0a, 0x7f]) }, 'INVALID_RECORD'],
    ['too much', { metrics: Buffer.alloc(1024 * 1024 + 1) }, 'TELEMETRY_TOO_LARGE'],
  ])('is rejected with %s', async (_what, more, error) => {
    const broker = new FakeBroker();
    const { clientInstanceId, subscriptionId } = await subscribe(broker);
    expect(await push(broker, { clientInstanceId, subscriptionId, ...more })).toBe(error);
  });
});
