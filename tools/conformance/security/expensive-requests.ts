import type { Fields, Api } from '@milena/kafka-protocol';
import { loadSource } from '../../generate/load-source.ts';
import type { Note } from '../harness/case-context.ts';
import { startCluster, type Cluster } from '../harness/cluster.ts';
import { createStallMeter, stallLimitMs, type StallMeter } from '../harness/event-loop-stalls.ts';
import { expect, until } from '../harness/process.ts';
import { ACCEPTED_STALLS_MS } from '../harness/request-costs/accepted-stalls.ts';
import { encodeRequest, kafkaConnection, type KafkaProtocol } from '../harness/request-costs/kafka-connection.ts';
import {
  DENIED_PREFIX,
  largestRequests,
  requestBuilder,
  type ExistingTopic,
  type FieldValues,
} from '../harness/request-costs/largest-requests.ts';
import { specialRequests } from '../harness/request-costs/special-requests.ts';
import { CHANGES_MAX } from '../harness/request-costs/valid-values.ts';

interface Fixture {
  protocol: KafkaProtocol;
  cluster: Cluster;
  meter: StallMeter;
  existing: ExistingTopic;
}

export const title =
  'no Kafka request holds an event loop for more than 100 ms of CPU, apart from the documented exceptions';
export const needs = [];
export const tier = 'full';
export const timeoutMs = 600_000;

/** CPU time of the work in `slowdown` on the machine for which the allowed stalls were set. */
const REFERENCE_MS = 10;
/** Garbage collection and compilation add to some tries only, so the best one counts. */
const TRIES = 6;
const NAME = 'costs';

/** Creates what the requests refer to: a topic, the coordinators' topics, transactional ids and ACLs. */
async function prepare(protocol: KafkaProtocol, address: string) {
  const connection = await kafkaConnection(address);
  const call = <Response extends Fields>(api: Api<Fields, Response>, values: FieldValues) => {
    const existing = { name: NAME, topicId: 'A'.repeat(22) };
    return connection.call(api, requestBuilder({ api, version: api.versions.max, values, existing })(undefined));
  };
  try {
    const created = await call(protocol.createTopics, { name: NAME, numPartitions: 50, validateOnly: false });
    const { topicId, errorCode } = created.topics[0]!;
    expect(errorCode === 0, `failed to create topic ${NAME}: error ${errorCode}`);
    for (const keyType of [0, 1, 2]) {
      await until(`a coordinator of type ${keyType}`, 30_000, async () => {
        const found = await call(protocol.findCoordinator, { keyType, coordinatorKeys: [`${NAME}:${topicId}:0`] });
        return found.coordinators[0]!.errorCode === 0;
      });
    }
    // Ids that differ make the regex engine build new states for each.
    for (let index = 0; index < 20; index += 1) {
      const transactionalId =
        index === 0
          ? NAME
          : 'a'
              .padEnd(index + 1, 'b')
              .repeat(249)
              .slice(0, 249);
      await until(
        'a producer id',
        30_000,
        async () => (await call(protocol.initProducerId, { transactionalId })).errorCode === 0,
      );
    }
    const denial = {
      resourceName: DENIED_PREFIX,
      patternType: 4,
      principal: 'User:*',
      host: '*',
      operation: 2,
      permissionType: 2,
    };
    await call(protocol.createAcls, { creations: [2, 3, 5].map((resourceType) => ({ ...denial, resourceType })) });
    return { name: NAME, topicId };
  } finally {
    connection.close();
  }
}

function requestsOf(api: Api, { protocol, existing }: Fixture) {
  // Later versions of AddPartitionsToTxn are for brokers, which use gRPC here.
  const version = api.name === 'AddPartitionsToTxn' ? 3 : api.versions.max;
  const options = { api, version, existing };
  const special = (specialRequests(existing)[api.name] ?? []).map(({ title, values }) => ({
    title,
    body: () => requestBuilder({ ...options, values: values() })(undefined),
  }));
  const largest = largestRequests({ ...options, elementsMax: protocol.requestElementsMax(api.name) });
  const isChange = /^(Create|Alter|IncrementalAlter|Delete(Topics|Acls))/.test(api.name);
  const accepted = isChange ? largestRequests({ ...options, elementsMax: CHANGES_MAX }).slice(0, 1) : [];
  return [...largest, ...accepted, ...special].map(({ title, body }) => ({
    title,
    frame: () => encodeRequest(api, body(), version),
  }));
}

/** How many times slower than the reference machine this one is right now; at least 1. */
function slowdown() {
  const before = process.threadCpuUsage();
  JSON.parse(JSON.stringify(Array.from({ length: 30_000 }, (_, index) => ({ name: `name-${index}`, index }))));
  const { user, system } = process.threadCpuUsage(before);
  return Math.max(1, (user + system) / 1000 / REFERENCE_MS);
}

async function measure(
  api: Api,
  { title, frame }: { title: string; frame: () => Buffer },
  fixture: Fixture,
  address: string,
) {
  const boundMs = ACCEPTED_STALLS_MS[api.name] ?? stallLimitMs;
  let stallMs = Infinity;
  for (let attempt = 0; attempt < TRIES; attempt += 1) {
    const request = frame();
    const connection = await kafkaConnection(address);
    await fixture.meter.takeLongest(fixture.cluster);
    const response = await connection.exchange(request);
    stallMs = Math.min(stallMs, Math.round((await fixture.meter.takeLongest(fixture.cluster)).stallMs));
    connection.close();
    expect(response !== undefined, `${api.name} with ${title} closed the connection`);
    if (stallMs <= boundMs || (attempt > 0 && stallMs <= boundMs * slowdown()))
      return { title, stallMs, isWithinBound: true };
  }
  return { title, stallMs, isWithinBound: false };
}

/** The most expensive request of each API that a listener advertises, out of the first `requestsMax` of that API. */
async function measureListener(fixture: Fixture, address: string, requestsMax: number) {
  const { apiVersions, getTelemetrySubscriptions, pushTelemetry, KAFKA_APIS } = fixture.protocol;
  const connection = await kafkaConnection(address);
  const { apiKeys } = await connection.call(apiVersions, { clientSoftwareName: NAME, clientSoftwareVersion: '1' });
  connection.close();
  const apis = apiKeys.map(({ apiKey }) => KAFKA_APIS.find(({ key }) => key === apiKey)!);
  // A broker also serves the APIs for client metrics while it does not advertise them.
  if (address === fixture.cluster.bootstrap)
    apis.push(...[getTelemetrySubscriptions, pushTelemetry].filter((api) => !apis.includes(api)));
  // Other requests need the topic.
  apis.sort((left, right) => Number(left.name === 'DeleteTopics') - Number(right.name === 'DeleteTopics'));
  const rows = [];
  for (const api of apis) {
    const measured = [];
    for (const request of requestsOf(api, fixture).slice(0, requestsMax))
      measured.push(await measure(api, request, fixture, address));
    const [worst] = measured.sort((left, right) => right.stallMs - left.stallMs);
    rows.push({ ...worst!, api: api.name, isWithinBound: measured.every(({ isWithinBound }) => isWithinBound) });
  }
  return rows;
}

export async function run(note: Note) {
  const protocol: KafkaProtocol = await loadSource('libs/format/kafka-protocol/src/index.ts');
  const meter = createStallMeter();
  const cluster = await startCluster({
    controllers: 1,
    brokers: 1,
    env: meter.env,
    set: [
      'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'allow.everyone.if.no.acl.found=true',
      'auto.create.topics.enable=false',
      'group.initial.rebalance.delay.ms=0',
    ],
  });
  try {
    const fixture = { protocol, cluster, meter, existing: await prepare(protocol, cluster.bootstrap) };
    const controller = cluster.listener('controller', cluster.ids('controller')[0]!, 'CONTROLLER');
    // The controller listener has the broker's handlers, so one request for each API is enough.
    const rows = [
      ...(await measureListener(fixture, cluster.bootstrap, Infinity)),
      ...(await measureListener(fixture, controller, 1)).map((row) => ({ ...row, api: `${row.api} (controller)` })),
    ];
    const line = ({ api, title, stallMs }: { api: string; title: string; stallMs: number }) =>
      `| ${api} | ${title} | ${stallMs} |`;
    for (const row of rows) note(line(row));
    const above = rows.filter(({ isWithinBound }) => !isWithinBound);
    expect(above.length === 0, `requests held an event loop for too long (ms of CPU):\n${above.map(line).join('\n')}`);
  } finally {
    await cluster.stop();
    meter.close();
  }
}
