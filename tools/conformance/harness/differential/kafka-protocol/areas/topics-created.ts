import type { RecordingKafkaClient } from '../recording-kafka-client.ts';
import { newTopic } from '../topics.ts';

const defaults = { NumPartitions: 1, ReplicationFactor: 1 };
const placedOn = (...replicas: [partition: number, ...brokers: number[]][]) => ({
  NumPartitions: -1,
  ReplicationFactor: -1,
  ReplicaAssignment: replicas.map(([partition, ...ids]) => ({ Partition: partition, Replicas: ids })),
});
const withConfig = (name: string, value: string | null) => ({ ...defaults, Configs: [{ Name: name, Value: value }] });

/** Invalid topic definitions by name. The topic name is valid unless it is what the entry tests. */
const rejections = {
  'no partitions': { ...defaults, NumPartitions: 0 },
  'fewer than no partitions': { ...defaults, NumPartitions: -2 },
  'five replicas on one broker': { ...defaults, ReplicationFactor: 5 },
  'no replicas': { ...defaults, ReplicationFactor: 0 },
  'a config that is no number': withConfig('retention.ms', 'abc'),
  'an unknown config': withConfig('no.such.key', '1'),
  'a config outside its list': withConfig('cleanup.policy', 'compress'),
  'a null config': withConfig('retention.ms', null),
  'a config below its range': withConfig('min.insync.replicas', '0'),
  'an assignment and a count': { ...placedOn([0, 1]), ...defaults },
  'an assignment to an unknown broker': placedOn([0, 9]),
  'an assignment with a gap': placedOn([0, 1], [2, 1]),
  'an assignment that names a partition twice': placedOn([0, 1], [0, 1]),
  'an assignment that names a broker twice': placedOn([0, 1, 1]),
  'an assignment to nobody': placedOn([0]),
  'a negative partition': placedOn([-1, 1]),
};
const names = ['bad name!', '', '.', '..', 'x'.repeat(250), 'x/y', '\u00e9'];

export async function sendRequests(broker: RecordingKafkaClient) {
  const create = async (
    title: string,
    topics: readonly object[],
    { withConfigs = false, ...more }: Record<string, unknown> = {},
  ) => {
    const response = await broker.request('CreateTopics', 7, { TimeoutMillis: 8_000, Topics: topics, ...more });
    if (!withConfigs) for (const topic of response.Topics ?? []) delete topic.Configs;
    broker.record(title, response);
    return response;
  };
  /** Also compares the first words of the error message, which applications match. */
  const reject = async (title: string, topic: object) => {
    const [{ ErrorMessage }] = (await create(title, [topic])).Topics;
    broker.record(`${title}: start of the message`, ErrorMessage!.split(' ').slice(0, 5).join(' '));
  };
  for (const name of names) await reject(`named '${name.slice(0, 10)}'`, { Topic: name, ...defaults });
  for (const [index, [title, topic]] of Object.entries(rejections).entries())
    await reject(title, { Topic: broker.named(`rejected${index}`), ...topic });

  await create('defaults of the broker', [{ Topic: broker.named('d'), NumPartitions: -1, ReplicationFactor: -1 }]);
  await create('placed by hand', [{ Topic: broker.named('placed'), ...placedOn([1, 1], [0, 1]) }]);
  await create('with a config', [{ Topic: broker.named('config'), ...withConfig('retention.ms', '1000') }], {
    withConfigs: true,
  });
  await create('only validated', [{ Topic: broker.named('v'), ...defaults, NumPartitions: 3 }], { ValidateOnly: true });
  await create('nothing', []);
  await create(
    'twice in one request',
    [1, 2].map(() => ({ Topic: broker.named('twice'), ...defaults })),
  );
  await create('an internal one', [{ Topic: '__consumer_offsets', ...defaults }], { ValidateOnly: true });

  const { topic } = await newTopic(broker, 'a.b');
  await reject('there already', { Topic: topic, ...defaults });
  await create('there already, only validated', [{ Topic: topic, ...defaults }], { ValidateOnly: true });
  await reject('differs from another only by _ for .', { Topic: topic.replace('.', '_'), ...defaults });
}
