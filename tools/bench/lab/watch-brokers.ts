import { connectToBroker } from '@milena/cli-runtime/kafka';
import { metadata, type ResponseOf } from '@milena/kafka-protocol';
import type { LabNode } from './lab-node.ts';
import { until, type WaitLimits } from '../../../apps/milena/src/dev/until.ts';

/** Timeout of a Metadata request; a large, busy cluster responds slowly. */
const METADATA_TIMEOUT_MS = 60_000;

export type ReportedTopic = ResponseOf<typeof metadata>['topics'][number];

/** A condition on the metadata of a set of topics. */
export interface Expectation {
  readonly topics: readonly string[];
  /** Description of the condition, for the timeout error. */
  readonly what: string;
  holds(topic: ReportedTopic): boolean;
}

/**
 * Returns, for each broker, the `performance.now()` at which its metadata met the condition for all topics. Topics are
 * polled one at a time, which is cheap for any number of partitions. That is valid because these conditions stay true
 * once met.
 */
export function awaitMetadataOnAllBrokers(
  brokers: readonly LabNode[],
  expectation: Expectation,
  waitLimits: WaitLimits,
): Promise<readonly number[]> {
  return Promise.all(brokers.map((broker) => awaitMetadataOnBroker(broker, expectation, waitLimits)));
}

async function awaitMetadataOnBroker(
  broker: LabNode,
  { topics, what, holds }: Expectation,
  waitLimits: WaitLimits,
): Promise<number> {
  const client = await connectToBroker(broker.endpoint('PLAINTEXT'));
  try {
    for (const name of topics) {
      await until(`broker ${broker.id} to report ${what}`, waitLimits, async () => {
        const body = { topics: [{ name }], allowAutoTopicCreation: false };
        const { topics: reported } = await client.request(metadata, body, { timeoutMs: METADATA_TIMEOUT_MS });
        return reported[0] !== undefined && holds(reported[0]) ? true : undefined;
      });
    }
    return performance.now();
  } finally {
    client.close();
  }
}
