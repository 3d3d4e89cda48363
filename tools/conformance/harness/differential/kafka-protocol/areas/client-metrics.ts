import type { KmsgUuid } from '../kmsg-responses.ts';
import type { RecordingKafkaClient } from '../recording-kafka-client.ts';

const clientMetrics = 16;

/** Client metrics subscriptions, and the errors for pushes at the wrong time (KIP-714). */
export async function sendRequests(broker: RecordingKafkaClient) {
  const set = (name: string, configs: Record<string, string>) =>
    broker.request('IncrementalAlterConfigs', 1, {
      Resources: [
        {
          ResourceType: clientMetrics,
          ResourceName: broker.named(name),
          Configs: Object.entries(configs).map(([Name, Value]) => ({ Name, Value })),
        },
      ],
    });
  const subscribe = async (title: string, ClientInstanceID: KmsgUuid) => {
    const response = await broker.request('GetTelemetrySubscriptions', 0, { ClientInstanceID });
    // The subscription ID differs between servers.
    broker.record(title, {
      ...response,
      SubscriptionID: 'a number',
      RequestedMetrics: response.RequestedMetrics?.sort(),
    });
    return response;
  };
  const noInstanceId = Array<number>(16).fill(0);
  const push = (title: string, body: object) => broker.compare(title, 'PushTelemetry', 0, { Metrics: '', ...body });

  const initial = await subscribe('nothing is wanted', noInstanceId);
  await subscribe('requested again at once', initial.ClientInstanceID);
  await push('without an id', {});
  const own = { ClientInstanceID: initial.ClientInstanceID, SubscriptionID: initial.SubscriptionID };
  await push('nothing', own);
  await push('again at once', own);
  await push('the last time', { ...own, Terminating: true });
  await push('after the last time', { ...own, Terminating: true });

  await set('some', { metrics: 'org.apache.kafka.consumer.,org.apache.kafka.producer.', 'interval.ms': '60000' });
  await set('others', { metrics: '*', match: 'client_id=other' });
  await new Promise((resolve) => setTimeout(resolve, 1_500)); // until the brokers have applied the config
  const { ClientInstanceID, SubscriptionID } = await subscribe('some are wanted', noInstanceId);
  await push('of another subscription', { ClientInstanceID, SubscriptionID: SubscriptionID ^ 1 });
  await subscribe('requested again after that', ClientInstanceID);
  for (const [title, body] of Object.entries({
    'an unknown codec': { CompressionType: 9, Metrics: 'AAAA' },
    'corrupt metrics': { CompressionType: 4, Metrics: 'AAAA' },
    'too much': { Metrics: Buffer.alloc(1_048_577).toString('base64') },
  })) {
    const client = await broker.request('GetTelemetrySubscriptions', 0, { ClientInstanceID: noInstanceId });
    await push(title, { ClientInstanceID: client.ClientInstanceID, SubscriptionID: client.SubscriptionID, ...body });
  }
  await set('everything', { metrics: '*', match: 'client_id=raw-client' });
  await new Promise((resolve) => setTimeout(resolve, 1_500));
  await subscribe('everything is wanted', noInstanceId);
}
