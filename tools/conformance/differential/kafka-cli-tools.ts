import { startApacheKafka } from '../harness/apache-kafka.ts';
import type { Note } from '../harness/case-context.ts';
import { startCombinedNodes } from '../harness/combined-nodes.ts';
import { expect } from '../harness/process.ts';
import { comparison } from '../harness/differential/kafka-cli-tools/comparison.ts';

export const title =
  "Kafka's command-line tools give the same output and exit code against Milena, except for the listed differences";
export const needs = ['kcat', 'kafkaTools'];
export const tier = 'affected';
export const timeoutMs = 300_000;
export const covers = ['tools/conformance/harness/differential/kafka-cli-tools/'];

const set = { 'group.initial.rebalance.delay.ms': '0', 'offsets.topic.replication.factor': '1' };

export async function run(note: Note) {
  const [kafka, milena] = await Promise.allSettled([startApacheKafka({ set }), startCombinedNodes({ count: 1, set })]);
  try {
    if (kafka.status === 'rejected') throw kafka.reason;
    if (milena.status === 'rejected') throw milena.reason;
    const { requests, found, complaints } = await comparison.compare([kafka.value.address, milena.value.bootstrap]);
    expect(complaints.length === 0, complaints.join('\n'));
    note(`${requests} commands, ${found.length} known differences`);
  } finally {
    await Promise.all([kafka, milena].map((start) => (start.status === 'fulfilled' ? start.value.stop() : undefined)));
  }
}
