// 200 random ACL sets: which topics their user sees, and which operations are allowed on each.
import { seededRandom } from '../../../seeded-random.ts';
import { newTopic } from '../../kafka-protocol/topics.ts';
import { asUser, type GuardedBroker } from '../users.ts';

export async function sendRequests(broker: GuardedBroker) {
  const topics: string[] = [];
  for (const name of ['a', 'ab', 'abc', 'b']) topics.push((await newTopic(broker, name)).topic);
  const { pick } = seededRandom(1);
  const words = [
    ['allow', 'allow', 'deny'],
    ['ALL', 'ALL', 'READ', 'WRITE', 'DELETE', 'DESCRIBE', 'ALTER_CONFIGS', 'DESCRIBE_CONFIGS'],
    ['topic'],
    ['*', 'a*', 'ab*', '**', 'a', `${topics[1]}*`, ...topics],
    ['*', '*', '*', '*', '127.0.0.1', '10.0.0.1', '127.0.0.0/8', '10.0.0.0/8', '::/0'],
  ];
  for (let index = 0; index < 200; index += 1) {
    const sentences = [
      ...new Set(Array.from({ length: 1 + (index % 8) }, () => words.map((some) => pick(some)).join(' '))),
    ];
    await asUser(broker, `patterned-${index}`, sentences, async (send) => {
      const { Topics } = await send('Metadata', 12, { Topics: null, IncludeTopicAuthorizedOperations: true });
      const seen = topics.map(
        (topic) => Topics?.find(({ Topic }) => Topic === topic)?.AuthorizedOperations ?? 'unseen',
      );
      broker.record(`${index}, ${sentences.join('; ')}`, seen.join(' '));
    });
  }
}
