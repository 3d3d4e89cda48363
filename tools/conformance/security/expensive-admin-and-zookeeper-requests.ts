import { pathToFileURL } from 'node:url';
import { loadSource } from '../../generate/load-source.ts';
import type { Note } from '../harness/case-context.ts';
import { startCluster, type Cluster } from '../harness/cluster.ts';
import { createStallMeter, slowdown, stallLimitMs, stallTable, type StallMeter } from '../harness/event-loop-stalls.ts';
import type { ExpensiveRequest } from '../harness/expensive-requests/expensive-request.ts';
import { adminMethods, grpcRequests } from '../harness/expensive-requests/grpc-requests.ts';
import { zookeeperRequests } from '../harness/expensive-requests/zookeeper-requests.ts';
import { expect } from '../harness/process.ts';
import { temporaryDirectory } from '../harness/temporary-directory.ts';

export const title =
  'no ZooKeeper or admin request holds an event loop for longer than docs/reference/request-costs.md allows';
export const needs = ['grpcurl', 'kcat'];
export const tier = 'full';
export const timeoutMs = 420_000;
export const covers = ['proto/milena/admin/'];
export const isAlone = true;

const settings = [
  'zookeeper.max.session.timeout.ms=600000',
  'zookeeper.4lw.commands.whitelist=*',
  'zookeeper.enforce.quota=true',
  'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users=User:ANONYMOUS',
  'offsets.topic.num.partitions=1',
];

/**
 * Measures the requests in order and prints their table. Returns a line for each request that exceeds its limit: 100 ms, or
 * the `allowedMs` of a request that docs/reference/request-costs.md lists as an exception.
 */
async function measureAll(
  { meter, cluster, note }: { meter: StallMeter; cluster: Cluster; note: Note },
  apis: readonly string[],
  requests: readonly ExpensiveRequest[],
) {
  const missing = apis.filter((api) => !requests.some((each) => each.api === api));
  expect(missing.length === 0, `add the most expensive request of: ${missing.join(', ')}`);
  const factor = slowdown();
  const rows = [];
  for (const request of requests) {
    const measured = await meter
      .measure(cluster, { ...request, limitMs: stallLimitMs * factor })
      .catch((error: Error) => {
        throw new Error(`${request.api} (${request.request}): ${error.message}\n${cluster.recentLog()}`);
      });
    rows.push({ ...request, ...measured, limitMs: Math.round((request.allowedMs ?? stallLimitMs) * factor) });
  }
  note(`limits are multiplied by ${factor.toFixed(1)} for the speed of this machine`);
  for (const line of stallTable(rows).split('\n')) note(line);
  return rows
    .filter(({ stallMs, limitMs }) => stallMs > limitMs)
    .map(({ api, request, stallMs, limitMs }) => `${api} (${request}): ${Math.ceil(stallMs)} ms, limit ${limitMs} ms`);
}

export async function run(note: Note) {
  const { OPERATION_IDS }: { OPERATION_IDS: object } = await loadSource(
    'libs/core/zookeeper/src/protocol/operation.ts',
  );
  const { SUPPORTED_WORDS }: { SUPPORTED_WORDS: Iterable<string> } = await loadSource(
    'libs/core/zookeeper/src/protocol/four-letter-word.ts',
  );
  const methods = await adminMethods();
  const meter = createStallMeter();
  const store = temporaryDirectory('milena-conformance');
  let cluster, source, zookeeper;
  try {
    // With two shims, `milena dev` runs every service in a process of its own.
    cluster = await startCluster({
      controllers: 1,
      brokers: 1,
      gateways: 1,
      shims: 2,
      registries: 1,
      set: [
        ...settings,
        'remote.log.storage.system.enable=true',
        `remote.log.storage.url=${pathToFileURL(store).href}`,
      ],
      env: meter.env,
    });
    source = await startCluster({ controllers: 1, brokers: 1 });
    const context = { meter, cluster, note };
    zookeeper = await zookeeperRequests(cluster.listener('zookeeper', cluster.ids('zookeeper')[0]!, 'ZOOKEEPER'));
    const tooLong = [
      ...(await measureAll(context, [...Object.keys(OPERATION_IDS), ...SUPPORTED_WORDS], zookeeper.requests)),
      ...(await measureAll(context, [...methods.keys()], grpcRequests(cluster, methods, source))),
    ];
    expect(tooLong.length === 0, `requests hold an event loop for too long:\n${tooLong.join('\n')}`);
  } finally {
    zookeeper?.close();
    await cluster?.stop();
    await source?.stop();
    meter.close();
  }
}
