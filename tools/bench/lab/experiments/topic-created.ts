import type { LabCluster } from '../lab-cluster.ts';
import { agreement, type Observed } from '../measurement.ts';
import { createLabTopic, deleteTopic, isLed } from '../topics.ts';
import { trafficOf } from '../traffic-counts.ts';
import { awaitMetadataOnAllBrokers } from '../watch-brokers.ts';

const TOPIC = 'thousand';
const PARTITIONS = 1_000;

/**
 * Creates a topic with 1,000 partitions, measures the time until every broker reports all its leaders, then deletes it.
 */
export async function topicCreated(cluster: LabCluster): Promise<Observed> {
  const { brokers, waitLimits } = cluster;
  const leaders = new Set(brokers.map(({ id }) => id));
  const requested = await cluster.controller();
  const topics = [TOPIC];
  const before = await trafficOf(brokers);
  const began = performance.now();
  const [reported] = await Promise.all([
    awaitMetadataOnAllBrokers(
      brokers,
      { topics, what: 'a new topic', holds: (topic) => isLed(topic, PARTITIONS, leaders) },
      waitLimits,
    ),
    createLabTopic(requested, TOPIC, PARTITIONS),
  ]);
  const after = await trafficOf(brokers);
  await deleteTopic(requested, TOPIC);
  await awaitMetadataOnAllBrokers(
    brokers,
    { topics, what: 'the deletion of a topic', holds: ({ errorCode }) => errorCode !== 0 },
    waitLimits,
  );
  return {
    ...agreement(reported.map((at) => at - began)),
    requests: after.requests - before.requests,
    znodes: after.znodes - before.znodes,
  };
}
