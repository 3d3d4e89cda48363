import { setTimeout as delay } from 'node:timers/promises';
import type { LabCluster } from '../lab-cluster.ts';
import type { LabNode } from '../lab-node.ts';
import { agreement, type Observed } from '../measurement.ts';
import { isLed, type BackgroundTopics } from '../topics.ts';
import { trafficOf } from '../traffic-counts.ts';
import { awaitMetadataOnAllBrokers, type ReportedTopic } from '../watch-brokers.ts';

/** Time in which idle brokers consent to fast fencing, and the active controller passes its broker's consent on. */
const CONSENT_MS = 2_000;

/** Kills the active controller, which is also a broker, and measures the failover with `loseBroker`. */
export async function controllerDies(cluster: LabCluster, ballast: BackgroundTopics): Promise<Observed> {
  await delay(CONSENT_MS, undefined, { signal: cluster.waitLimits.signal });
  return loseBroker(cluster, ballast, { broker: await cluster.controller(), signal: 'SIGKILL' });
}

/** Runs a controlled shutdown of a broker that is not the active controller, and measures it with `loseBroker`. */
export async function controlledShutdown(cluster: LabCluster, ballast: BackgroundTopics): Promise<Observed> {
  const controller = await cluster.controller();
  const broker = cluster.brokers.find((each) => each !== controller) ?? controller;
  return loseBroker(cluster, ballast, { broker, signal: 'SIGTERM' });
}

/** Stops a broker and measures the time until each other broker reports a live leader for every partition. */
async function loseBroker(
  cluster: LabCluster,
  ballast: BackgroundTopics,
  { broker, signal }: { readonly broker: LabNode; readonly signal: 'SIGTERM' | 'SIGKILL' },
): Promise<Observed> {
  const others = cluster.brokers.filter((each) => each !== broker);
  const leaders = new Set(others.map(({ id }) => id));
  const before = await trafficOf(others);
  const began = performance.now();
  const stopped = broker.stop(signal);
  const expectation = {
    topics: ballast.topics,
    what: `a leader other than broker ${broker.id} for every partition`,
    holds: (topic: ReportedTopic) => isLed(topic, topic.partitions.length, leaders),
  };
  const [controllerMs, reported] = await Promise.all([
    signal === 'SIGKILL' ? cluster.controller().then(() => performance.now() - began) : undefined,
    awaitMetadataOnAllBrokers(others, expectation, cluster.waitLimits),
  ]);
  const after = await trafficOf(others);
  await stopped;
  return {
    ...(controllerMs === undefined ? {} : { controllerMs }),
    ...agreement(reported.map((at) => at - began)),
    requests: after.requests - before.requests,
    znodes: after.znodes - before.znodes,
  };
}
