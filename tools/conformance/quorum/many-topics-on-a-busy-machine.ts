import { setTimeout as sleep } from 'node:timers/promises';
import type { Api, Fields, MessageInput } from '@milena/kafka-protocol';
import { loadSource } from '../../generate/load-source.ts';
import type { Note, CaseContext } from '../harness/case-context.ts';
import { milenaJson, type Cluster } from '../harness/cluster.ts';
import { createStallMeter } from '../harness/event-loop-stalls.ts';
import { expect } from '../harness/process.ts';
import { kafkaConnection, type KafkaProtocol } from '../harness/request-costs/kafka-connection.ts';

export const title =
  'one request creates 4,000 topics and one deletes them while the machine stalls, without an election or a long step';
export const needs = [];
export const clusterKinds = ['quorum', 'secured'];
export const tier = 'full';
export const timeoutMs = 240_000;

const TOPIC_COUNT = 4_000;
const REQUEST_TIMEOUT_MS = 60_000;
/** CPU time of the longest step of any node. The request is measured once, so this leaves room for garbage collection. */
const STALL_MS_MAX = 250;
/** Longer than the fetch timeout and check-quorum. */
const FREEZE_MS = 3_500;

/** Stops all processes of the cluster for a while, as a machine without a free CPU does. */
async function freeze(cluster: Cluster) {
  const signal = (name: NodeJS.Signals) =>
    cluster.ready.processes.forEach(({ role, id }) => cluster.signal(role, id, name));
  signal('SIGSTOP');
  await sleep(FREEZE_MS);
  signal('SIGCONT');
}

export async function run(note: Note, { startCluster }: CaseContext) {
  const protocol: KafkaProtocol = await loadSource('libs/format/kafka-protocol/src/index.ts');
  const meter = createStallMeter();
  const cluster = await startCluster({ controllers: 3, brokers: 1, env: meter.env });
  const connection = await kafkaConnection(cluster.bootstrap);
  const controller = cluster.listener('controller', cluster.ids('controller')[0]!, 'CONTROLLER');
  const quorumEpoch = async () =>
    (await milenaJson('quorum', 'describe', '--bootstrap-controller', controller)).leaderEpoch;
  const problems: string[] = [];

  async function change<Request extends Fields, Response extends Fields>(
    api: Api<Request, Response>,
    body: MessageInput<Request>,
    outcomesOf: (response: ReturnType<typeof api.decodeResponse>['body']) => readonly { errorCode: number }[],
  ) {
    const epochBefore = await quorumEpoch();
    await meter.takeLongest(cluster);
    const [response] = await Promise.all([connection.call(api, body), sleep(100).then(() => freeze(cluster))]);
    const { role, stallMs } = await meter.takeLongest(cluster);
    const elections = (await quorumEpoch()) - epochBefore;
    const changed = outcomesOf(response).filter(({ errorCode }) => errorCode === 0).length;
    const summary = `${api.name}: ${changed} topics, ${elections} elections, longest stall ${Math.ceil(stallMs)} ms (${role})`;
    note(summary);
    if (changed !== TOPIC_COUNT || elections !== 0 || stallMs > STALL_MS_MAX) problems.push(summary);
  }

  try {
    const names = Array.from({ length: TOPIC_COUNT }, (_, index) => `topic-${index}`);
    const created = names.map((name) => ({
      name,
      numPartitions: 1,
      replicationFactor: 1,
      assignments: [],
      configs: [],
    }));
    await change(
      protocol.createTopics,
      { topics: created, validateOnly: false, timeoutMs: REQUEST_TIMEOUT_MS },
      ({ topics }) => topics,
    );
    const deleted = names.map((name) => ({ name, topicId: 'A'.repeat(22) }));
    await change(
      protocol.deleteTopics,
      { topics: deleted, topicNames: [], timeoutMs: REQUEST_TIMEOUT_MS },
      ({ responses }) => responses,
    );
    expect(problems.length === 0, `${problems.join('\n')}\n${cluster.recentLog()}`);
  } finally {
    connection.close();
    await cluster.stop();
    meter.close();
  }
}
