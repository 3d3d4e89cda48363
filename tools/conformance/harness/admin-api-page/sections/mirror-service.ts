import { createTopic, startCluster } from '../../cluster.ts';
import { until } from '../../process.ts';
import type { AfterHooks, SectionContext } from '../run-section.ts';

const topics = ['clicks', 'views'];

export async function setUp({ substitute, defer }: SectionContext) {
  const source = await startCluster({ controllers: 1, brokers: 1 });
  defer(() => source.stop());
  for (const topic of topics) await createTopic(source.bootstrap, topic);
  substitute('kafka-1:9092', source.bootstrap);
}

/** Waits until `count` topics of the link match `filter`. */
function topicsMatch({ call }: SectionContext, count: number, filter: string) {
  return until(`${count} mirror topics with ${filter}`, 60_000, async () => {
    const { totalSize } = await call('MirrorService/ListMirrorTopics', { parent: 'mirrorLinks/prod', filter });
    return totalSize === count;
  });
}

export const after: AfterHooks = {
  CreateMirrorLink: (page) => topicsMatch(page, topics.length, 'lag = 0'),
  PromoteMirror: (page) => topicsMatch(page, 1, 'state = STATE_PROMOTED'),
};

export async function tearDown({ call }: SectionContext) {
  for (const topic of topics) await call('TopicService/DeleteTopic', { name: `topics/${topic}` });
}
