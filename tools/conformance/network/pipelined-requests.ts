import { setTimeout as delay } from 'node:timers/promises';
import type { Note, CaseContext } from '../harness/case-context.ts';
import { createTopic } from '../harness/cluster.ts';
import { PLAINTEXT_KINDS } from '../harness/cluster-kinds.ts';
import { responseIds, fetchRequest, metadataRequest } from '../harness/clients/raw-requests.ts';
import { expect, until, withDetails } from '../harness/process.ts';
import { connectToBroker } from '../harness/secured/connect-to-broker.ts';

export const title = '500 requests pipelined behind a waiting fetch all get their responses, in order';
export const needs = [];
export const tier = 'affected';
export const timeoutMs = 120_000;
export const clusterKinds = [...PLAINTEXT_KINDS, 'secured'];

const topic = 'empty';
const requests = 500;
const fetchWaitMs = 2_000;
const responseTimeoutMs = 15_000;

export async function run(note: Note, { startCluster }: CaseContext) {
  const cluster = await startCluster({ controllers: 1, brokers: 1 });
  let socket;
  try {
    await createTopic(cluster.bootstrap, topic, { partitions: 1 });
    socket = await connectToBroker(cluster.bootstrap);
    const received: Buffer[] = [];
    socket.on('data', (chunk: Buffer) => received.push(chunk));
    socket.write(fetchRequest(0, topic, fetchWaitMs));
    for (let id = 1; id <= requests; id += 1) {
      await delay(1);
      socket.write(metadataRequest(id));
    }
    const responded = () => responseIds(Buffer.concat(received));
    await until('every response', responseTimeoutMs, () => responded().length > requests).catch((error) => {
      throw withDetails(error, `${responded().length} of ${requests + 1} came`);
    });
    expect(
      responded().every((id, index) => id === index),
      `responses came in the order ${responded()}`,
    );
    note(`${responded().length} of ${requests + 1} responses received`);
  } finally {
    socket?.destroy();
    await cluster.stop();
  }
}
