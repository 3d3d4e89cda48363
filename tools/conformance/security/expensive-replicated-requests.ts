import { loadSource } from '../../generate/load-source.ts';
import type { Note } from '../harness/case-context.ts';
import { startCluster } from '../harness/cluster.ts';
import { createStallMeter, slowdown, stallTable } from '../harness/event-loop-stalls.ts';
import { replicatedRequests } from '../harness/expensive-requests/replicated-requests.ts';
import { expect } from '../harness/process.ts';
import { kafkaConnection, type KafkaProtocol } from '../harness/request-costs/kafka-connection.ts';

export const title =
  'no Kafka request stalls a controller, a leader or a follower for longer than docs/reference/request-costs.md allows';
export const needs = [];
export const tier = 'full';
export const timeoutMs = 600_000;
export const isAlone = true;

const STALL_MS_MAX = 250;
const set = [
  'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users=User:ANONYMOUS',
];

export async function run(note: Note) {
  const protocol: KafkaProtocol = await loadSource('libs/format/kafka-protocol/src/index.ts');
  const meter = createStallMeter();
  const cluster = await startCluster({ controllers: 1, brokers: 2, set, env: meter.env });
  try {
    const [leader, follower] = cluster.ids('broker');
    const connection = await kafkaConnection(cluster.listener('broker', leader!, 'PLAINTEXT'));
    const rows = [];
    for (const request of replicatedRequests({ protocol, connection, leader: leader!, follower: follower! })) {
      // Most requests change the cluster for the next ones, so they cannot be repeated.
      const measured = await meter.measure(cluster, { ...request, tries: 1 });
      rows.push({ ...request, ...measured, limitMs: STALL_MS_MAX * slowdown() });
    }
    for (const line of stallTable(rows).split('\n')) note(line);
    connection.close();
    const tooLong = rows.filter(({ stallMs, limitMs }) => stallMs > limitMs);
    expect(tooLong.length === 0, `requests hold an event loop for too long:\n${stallTable(tooLong)}`);
  } finally {
    await cluster.stop();
    meter.close();
  }
}
