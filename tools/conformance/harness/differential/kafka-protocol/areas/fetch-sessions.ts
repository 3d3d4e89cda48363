// Incremental fetch sessions (KIP-227): creation, continuation and closing.
import { recordBatch } from '../record-batch.ts';
import type { RecordingKafkaClient } from '../recording-kafka-client.ts';
import { fetching, newTopic, store } from '../topics.ts';

export async function sendRequests(broker: RecordingKafkaClient) {
  const { topic: one } = await newTopic(broker, 'in-session');
  const { topic: other } = await newTopic(broker, 'in-session-too');
  for (const topic of [one, other]) await store(broker, topic, recordBatch(['x']));
  let session = 0;
  /** `offsets` has the fetch offset of each topic to include in the request. */
  const fetch = async (
    title: string,
    SessionEpoch: number,
    offsets: Record<string, number> = {},
    { forgotten = [], version = 12 }: { forgotten?: string[]; version?: number } = {},
  ) => {
    const response = await broker.request('Fetch', version, {
      ...fetching({}, 0, { SessionID: session, SessionEpoch }),
      Topics: Object.entries(offsets).flatMap(([Topic, offset]) => fetching({ Topic }, offset).Topics),
      ForgottenTopics: forgotten.map((Topic) => ({ Topic, Partitions: [0] })),
    });
    const partitions = (response.Topics ?? []).flatMap(({ Topic, Partitions }) =>
      Partitions.map((each) => `${Topic} ${each.ErrorCode} ${each.HighWatermark} ${(each.RecordBatches ?? '').length}`),
    );
    const id = response.SessionID === 0 ? 'none' : response.SessionID === session ? 'the same' : 'new';
    broker.record(title, { error: response.ErrorCode, id, partitions });
    if (id === 'new') session = response.SessionID;
  };
  await fetch('begun', 0, { [one]: 1 });
  await fetch('nothing new', 1);
  await fetch('a partition more', 2, { [other]: 1 });
  await store(broker, one, recordBatch(['y']));
  await fetch('a record', 3);
  await fetch('the same record, since the client has not moved', 4);
  await fetch('moved', 5, { [one]: 2 });
  for (const epoch of [5, 7, -2]) await fetch(`epoch ${epoch} for 6`, epoch);
  await fetch('by ids what began by names', 6, {}, { version: 13 });
  await fetch('out of range', 6, { [other]: 9 });
  await fetch('still out of range', 7);
  await fetch('in range again', 8, { [other]: 1 });
  await fetch('an unknown topic', 9, { 'in-no-session': 0 });
  await store(broker, other, recordBatch(['z']));
  await fetch('forgotten', 10, {}, { forgotten: [other, 'in-no-session', 'never-named'] });
  await fetch('all forgotten', 11, {}, { forgotten: [one] });
  await fetch('after all was forgotten', 12);
  await fetch('begun again', 0, { [one]: 2 });
  await fetch('replaced', 0, { [other]: 2 });
  await fetch('ended', -1, { [one]: 2 });
  await fetch('after its end', 1);
  await fetch('begun without a partition', 0);
}
