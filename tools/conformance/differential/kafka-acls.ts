import { startApacheKafka } from '../harness/apache-kafka.ts';
import type { Note } from '../harness/case-context.ts';
import { startCombinedNodes } from '../harness/combined-nodes.ts';
import { expect } from '../harness/process.ts';
import { freeAddress, withListener } from '../harness/properties.ts';
import { comparison } from '../harness/differential/kafka-acls/comparison.ts';

export const title =
  'with the same ACLs, Apache Kafka and Milena allow and deny the same requests, except for the listed differences';
export const needs = ['kcat', 'kafkaTools', 'rawClient'];
export const tier = 'affected';
export const timeoutMs = 300_000;
export const covers = ['tools/conformance/harness/differential/kafka-acls/'];

const guardedAt = (address: string) => (properties: Record<string, string>) => ({
  ...withListener(properties, { name: 'USERS', protocol: 'SASL_PLAINTEXT', address }),
  'sasl.enabled.mechanisms': 'SCRAM-SHA-256',
  'listener.name.users.scram-sha-256.sasl.jaas.config':
    'org.apache.kafka.common.security.scram.ScramLoginModule required;',
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:ANONYMOUS',
  'group.initial.rebalance.delay.ms': '0',
});

export async function run(note: Note) {
  const guarded = [await freeAddress(), await freeAddress()] as const;
  const kafka = await startApacheKafka({ set: guardedAt(guarded[0]) });
  let milena;
  try {
    milena = await startCombinedNodes({ count: 1, set: guardedAt(guarded[1]) });
    const { complaints } = await comparison.compare(
      [
        [kafka.address, guarded[0]],
        [milena.bootstrap, guarded[1]],
      ],
      { print: note },
    );
    expect(complaints.length === 0, complaints.join('\n'));
  } finally {
    await Promise.all([kafka.stop(), milena?.stop()]);
  }
}
