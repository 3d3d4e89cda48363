import type { Note, CaseContext } from '../harness/case-context.ts';
import { createTopic } from '../harness/cluster.ts';
import { PLAINTEXT_KINDS } from '../harness/cluster-kinds.ts';
import { measureLatency } from '../harness/clients/latency.ts';
import { expect } from '../harness/process.ts';

export const title =
  'a producer with acks=all, linger.ms=0 and 1,000 records per second never waits 2 s for a response';
export const needs = ['python'];
export const tier = 'full';
export const timeoutMs = 180_000;
export const isAlone = true;
export const clusterKinds = [...PLAINTEXT_KINDS, 'secured'];

const topic = 'steady';
const oldestMs = 2_000;

export async function run(note: Note, { startCluster }: CaseContext) {
  const cluster = await startCluster();
  try {
    await createTopic(cluster.bootstrap, topic, { partitions: 3, replicas: 3 });
    const measured = await measureLatency({ bootstrap: cluster.bootstrap, topic, rate: 1_000, seconds: 30 });
    note(JSON.stringify(measured));
    expect(measured.failed === 0, `${measured.failed} records were not acknowledged: ${measured.errors}`);
    expect(measured.max < oldestMs, `a record was acknowledged after ${measured.max} ms`);
  } finally {
    await cluster.stop();
  }
}
