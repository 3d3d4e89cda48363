import { setTimeout as delay } from 'node:timers/promises';
import type { Note, CaseContext } from '../harness/case-context.ts';
import { startMember, type GroupMember } from '../harness/clients/group-member.ts';
import { createTopic } from '../harness/cluster.ts';
import { expect } from '../harness/process.ts';
import type { Jaeger } from '../harness/tracing/jaeger.ts';
import { expectTrace, outline, withTracedCluster } from '../harness/tracing/traced-cluster.ts';

export const title = 'Jaeger shows one trace for a rebalance of a classic group, and one for that of a KIP-848 group';
export const needs = ['kcat', 'python', 'jaeger'];
export const clusterKinds = ['quorum', 'secured'];
export const tier = 'affected';
export const timeoutMs = 180_000;

const topic = 'orders';
const operation = 'group rebalance';
const set = [
  'offsets.topic.num.partitions=1',
  'group.initial.rebalance.delay.ms=0',
  'group.consumer.heartbeat.interval.ms=500',
  'group.consumer.min.heartbeat.interval.ms=500',
];
/** By group protocol: the client, the spans that it causes once, and the span that each member has. */
const protocols = {
  classic: {
    client: 'kcat',
    phases: ['join phase', "wait for the leader's SyncGroup", 'persist assignment'],
    memberSpan: 'member joins',
  },
  consumer: {
    client: 'librdkafka',
    phases: ['wait for target assignment', 'reconcile members', 'persist assignment'],
    memberSpan: 'member reconciles',
  },
} as const;

/** Waits for the trace of the rebalance that leaves the group stable with `count` members. */
function stableWith(jaeger: Jaeger, protocol: keyof typeof protocols, count: number) {
  const { phases, memberSpan } = protocols[protocol];
  const tags = { 'messaging.consumer.group.name': `${protocol}-group` };
  return expectTrace(jaeger, { role: 'broker', operation, tags, withinMs: 60_000 }, (spans) => {
    const root = spans.find((span) => span.operation === operation)!;
    const steps = spans.filter(({ parent }) => parent === root.id).map((span) => span.operation);
    const members = spans.filter((span) => span.operation === memberSpan);
    return {
      'the group is stable': root.tags['milena.rebalance.outcome'] === 'stable' && !root.tags.error,
      'the protocol and the epoch':
        root.tags['milena.group.protocol'] === protocol && Number(root.tags['milena.group.epoch']) > 0,
      'the member count': root.tags['milena.group.members'] === count,
      'the cause': /^(member|leader) .*joined/.test(`${root.tags['milena.rebalance.cause']}`),
      'all phases': phases.every((phase) => steps.includes(phase)),
      'a span for each member': new Set(members.map((span) => span.tags['milena.group.member.id'])).size === count,
    };
  });
}

export async function run(note: Note, { startCluster }: CaseContext) {
  await withTracedCluster(
    { startCluster, controllers: 1, brokers: 1, set },
    async ({ cluster: { bootstrap }, jaeger }) => {
      await createTopic(bootstrap, topic, { partitions: 4 });
      const members: GroupMember[] = [];
      async function growGroup(protocol: keyof typeof protocols) {
        let spans;
        for (const count of [1, 2]) {
          members.push(startMember(protocols[protocol].client, { bootstrap, topic, group: `${protocol}-group` }));
          spans = await stableWith(jaeger, protocol, count);
        }
        note(`a second member joins a ${protocol} group:\n${outline(spans!)}`);
      }
      try {
        await Promise.all((['classic', 'consumer'] as const).map(growGroup));
        const stableMs = Date.now();
        await delay(2_000);
        const later = (await jaeger.find('broker', operation)).filter(([first]) => first!.startMs > stableMs);
        expect(later.length === 0, `heartbeats of stable groups made traces:\n${later.map(outline).join('\n')}`);
      } finally {
        for (const member of members) member.kill();
      }
    },
  );
}
