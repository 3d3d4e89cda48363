import { startApacheKafka } from '../harness/apache-kafka.ts';
import type { Note } from '../harness/case-context.ts';
import { startCombinedNodes } from '../harness/combined-nodes.ts';
import { expect } from '../harness/process.ts';
import { comparison } from '../harness/differential/kafka-protocol/comparison.ts';

export const title =
  'Apache Kafka and Milena respond alike to the same raw requests, except for the listed differences';
export const needs = ['kcat', 'kafkaTools', 'rawClient'];
export const tier = 'core';
export const timeoutMs = 180_000;
export const covers = ['tools/conformance/harness/differential/kafka-protocol/'];

const set = { 'group.initial.rebalance.delay.ms': '0', 'offsets.topic.replication.factor': '1' };

export async function run(note: Note) {
  // Kafka's first retention check, 30 s after its start, would delete the records that have timestamps in the past.
  const withoutRetention = { ...set, 'log.initial.task.delay.ms': '3600000' };
  const [kafka, milena] = await Promise.allSettled([
    startApacheKafka({ set: withoutRetention }),
    startCombinedNodes({ count: 1, set }),
  ]);
  try {
    if (kafka.status === 'rejected') throw kafka.reason;
    if (milena.status === 'rejected') throw milena.reason;
    const { requests, found, complaints } = await comparison.compare([kafka.value.address, milena.value.bootstrap]);
    expect(complaints.length === 0, complaints.join('\n'));
    note(`${requests} questions in ${comparison.areas.length} areas, ${found.length} known differences`);
  } finally {
    await Promise.all([kafka, milena].map((start) => (start.status === 'fulfilled' ? start.value.stop() : undefined)));
  }
}
