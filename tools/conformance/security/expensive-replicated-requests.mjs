import { loadSource } from '../../generate/load-source.mjs';
import { startCluster } from '../harness/cluster.mjs';
import { createStallMeter, slowdown, stallTable } from '../harness/event-loop-stalls.mjs';
import { replicatedRequests } from '../harness/expensive-requests/replicated-requests.mjs';
import { expect } from '../harness/process.mjs';
import { ACCEPTED_STALLS_MS } from '../harness/request-costs/accepted-stalls.mjs';
import { kafkaConnection } from '../harness/request-costs/kafka-connection.mjs';

export const title =
  'no Kafka request stalls a controller, a leader or a follower for longer than docs/reference/request-costs.md allows';
export const needs = [];
export const tier = 'full';
export const timeoutMs = 600_000;
export const covers = [
  'libs/server/replica-manager/src/produce/',
  'libs/server/replica-manager/src/replication/',
  'libs/server/kafka-apis/src/records/',
  'libs/core/controller/src/partitions/',
];
export const isAlone = true;

const STALL_MS_MAX = 250;
const set = [
  'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users=User:ANONYMOUS',
];

/** Sends the requests to a new cluster, and returns the longest stall and the limit of each. */
async function measureStalls() {
  const protocol = await loadSource('libs/format/kafka-protocol/src/index.ts');
  const meter = createStallMeter();
  const cluster = await startCluster({ controllers: 1, brokers: 2, set, env: meter.env });
  try {
    const [leader, follower] = cluster.ids('broker');
    const connection = await kafkaConnection(cluster.listener('broker', leader, 'PLAINTEXT'));
    const rows = [];
    for (const request of replicatedRequests({ protocol, connection, leader, follower })) {
      // Most requests change the cluster for the next ones, so they cannot be repeated on it.
      const measured = await meter.measure(cluster, { ...request, tries: 1 });
      const limitMs = Math.max(STALL_MS_MAX, ACCEPTED_STALLS_MS[request.api] ?? 0) * slowdown();
      rows.push({ ...request, ...measured, limitMs });
    }
    connection.close();
    return rows;
  } finally {
    await cluster.stop();
    meter.close();
  }
}

const isTooLong = ({ stallMs, limitMs }) => stallMs > limitMs;

export async function run(note) {
  let rows = await measureStalls();
  // A major garbage collection can fall into any request, so a stall must repeat to count, as in the other cases.
  if (rows.some(isTooLong)) {
    note(`measuring again, because of:\n${stallTable(rows.filter(isTooLong))}`);
    const again = await measureStalls();
    rows = rows.map((row, index) => (isTooLong(row) ? again[index] : row));
  }
  for (const line of stallTable(rows).split('\n')) note(line);
  const tooLong = rows.filter(isTooLong);
  expect(tooLong.length === 0, `requests hold an event loop for too long:\n${stallTable(tooLong)}`);
}
