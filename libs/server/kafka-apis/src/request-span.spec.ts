import { fetch, metadata, produce } from '@milena/kafka-protocol';
import { NO_EPOCH, timestampMs, ZERO_OFFSET } from '@milena/model';
import { createRecordingTracer } from '@milena/platform/testing';
import { encodeBatch } from '@milena/record-batch';
import { API_HANDLERS } from './api-handlers';
import { apiTracing } from './api-tracing';
import { appended, EVENTS, FakeBroker, fetched } from './testing/fake-broker';

const records = encodeBatch({
  baseOffset: ZERO_OFFSET,
  partitionLeaderEpoch: NO_EPOCH,
  records: [{ value: Buffer.from('v') }],
  timestamp: timestampMs(1),
});
const FETCH_TRACING = { 'tracing.consumer.fetch.enable': 'true' };

function tracedBroker(config: Record<string, string> = {}, admits = true) {
  const time = { nowMs: 0 };
  const tracer = createRecordingTracer({ monotonicMs: () => time.nowMs });
  const broker = new FakeBroker(config, {}, { ...tracer, admits: () => admits });
  const partitions = [{ partition: 0, fetchOffset: 3, partitionMaxBytes: 1000 }];
  const topics = [{ topic: EVENTS.name, partitions }];
  return {
    broker,
    time,
    spans: tracer.spans,
    sendProduce(index: number) {
      const topicData = [{ name: EVENTS.name, partitionData: [{ index, records }] }];
      return broker.call(produce, 9, { acks: -1, timeoutMs: 1000, transactionalId: null, topicData });
    },
    sendFetch(returned: typeof records) {
      broker.onFetch = ({ entries, onResumed }) => {
        time.nowMs += 400;
        onResumed?.();
        time.nowMs += 2;
        return entries.map((entry) => fetched(entry, Buffer.from(returned)));
      };
      return broker.call(fetch, 11, { maxWaitMs: 500, minBytes: 1, maxBytes: 1000, topics });
    },
  };
}

describe('the span of a request', () => {
  it('names the topic, partition and offset of a Produce', async () => {
    const { broker, spans, sendProduce } = tracedBroker();
    broker.onAppend = ({ entries }) => entries.map((entry) => appended(entry, 42));
    await sendProduce(0);
    const attributes = {
      'messaging.destination.name': EVENTS.name,
      'messaging.destination.partition.id': '0',
      'messaging.kafka.offset': 42,
    };
    expect(spans).toMatchObject([{ name: 'kafka Produce', kind: 'server', attributes, error: undefined }]);
  });

  it('is marked with an error that is nested in the response', async () => {
    const { spans, sendProduce } = tracedBroker();
    await sendProduce(99);
    expect(spans).toMatchObject([{ error: 'UNKNOWN_TOPIC_OR_PARTITION' }]);
  });

  it('does not exist beyond the rate limit', async () => {
    const { spans, sendProduce, sendFetch } = tracedBroker(FETCH_TRACING, false);
    await sendProduce(0);
    await sendFetch(records);
    expect(spans).toEqual([]);
  });

  it('does not exist for Metadata or an empty Fetch', async () => {
    const { broker, spans, sendFetch } = tracedBroker(FETCH_TRACING);
    await broker.call(metadata, 1, { topics: null });
    await sendFetch(Buffer.alloc(0));
    expect(spans).toEqual([]);
  });

  it('does not exist for a Fetch by default', async () => {
    const { spans, sendFetch } = tracedBroker();
    await sendFetch(records);
    expect(spans).toEqual([]);
  });

  it('starts at the end of the long poll for a Fetch that returns records', async () => {
    const { spans, sendFetch } = tracedBroker(FETCH_TRACING);
    await sendFetch(records);
    const attributes = { 'messaging.kafka.offset': 3, 'milena.bytes': records.length };
    expect(spans).toMatchObject([{ name: 'kafka Fetch', startMs: 400, endMs: 402, attributes }]);
  });
});

describe('apiTracing', () => {
  const apis = (tracing: string) =>
    API_HANDLERS.map(({ api }) => api.name).filter((name) => apiTracing(name) === tracing);

  it('never traces a heartbeat', () => {
    expect(
      API_HANDLERS.filter(({ api }) => api.name.endsWith('Heartbeat') && apiTracing(api.name) !== 'never'),
    ).toEqual([]);
  });

  it('rate-limits no change by an administrator', () => {
    expect(apis('rate-limited').filter((name) => /Create|Delete|Alter|Update|Unregister|Voter/.test(name))).toEqual([
      'DeleteRecords',
      'StreamsGroupTopologyDescriptionUpdate',
      'DeleteShareGroupState',
    ]);
  });
});
