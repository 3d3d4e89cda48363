import type { Plain } from '@milena/cluster-protocol';
import type { KafkaClient } from '@milena/kafka-client';
import { compileTopicSelector } from '@milena/mirror';
import { failure, isClusterId, success, ZERO_UUID, type Result } from '@milena/model';
import { TimeSlicer } from '@milena/platform';
import type * as Rpc from '@milena/proto/broker/broker_mirror_coordinator';
import type { CoordinatorContext } from '../coordinator-context';
import { clipMessage } from '../link-report';
import { withoutIdMessage } from '../round/sync-topics';
import { connectionProblem } from './connection-problem';
import { describeSource } from './describe-source';
import { runPreflight } from './run-preflight';

/** Each bootstrap server that hangs takes a connection timeout, and the gateway waits for 30 s. */
const TIMEOUT_MS = 25_000;

type Response = Plain<Rpc.TestMirrorSourceResponse>;

/** Handles TestMirrorSource. */
export async function testSource(
  context: CoordinatorContext,
  request: Plain<Rpc.TestMirrorSourceRequest>,
): Promise<Response> {
  const connection = { tls: undefined, sasl: undefined, ...request.connection };
  const tested = await context.sourceClients.probe(connection, async (client) => {
    const timer = context.platform.timers.after(TIMEOUT_MS, () => client.close());
    const result = await examine(context, client, request);
    timer.cancel();
    if (!client.closed.aborted) return result;
    const timeout = {
      code: 'REQUEST_TIMED_OUT',
      message: `the source has not responded within ${TIMEOUT_MS} ms`,
    } as const;
    return failure(timeout.code, connectionProblem(timeout, request.connection));
  });
  return tested.ok
    ? { ...tested.value, rejection: '' }
    : { rejection: clipMessage(tested.error.message), clusterId: '', topics: [], findings: [] };
}

async function examine(
  context: CoordinatorContext,
  client: KafkaClient,
  { connection, topics: selector, preflight }: Plain<Rpc.TestMirrorSourceRequest>,
): Promise<Result<Omit<Response, 'rejection'>>> {
  const { platform, config } = context;
  const source = await describeSource(client);
  if (!source.ok) return failure(source.error.code, connectionProblem(source.error, connection));
  const { clusterId } = source.value;
  if (!isClusterId(clusterId)) return failure('INVALID_REQUEST', 'The source cluster has no valid cluster id.');
  if (clusterId === config.clusterId)
    return failure(
      'INVALID_REQUEST',
      `The source has the id of this cluster, ${clusterId}. A cluster cannot mirror itself.`,
    );
  const isSelected = compileTopicSelector(
    { topics: selector, mirrorsSchemas: false },
    config.server.string('schema.registry.topic'),
  );
  const slicer = new TimeSlicer(platform);
  const topics: Plain<Rpc.SelectedSourceTopic>[] = [];
  for (const [name, topic] of source.value.topics) {
    if (slicer.isDue()) await slicer.pause();
    if (!topic.ok || topic.value.isInternal || !isSelected(name)) continue;
    if (topic.value.id === ZERO_UUID) return failure('UNSUPPORTED_VERSION', withoutIdMessage(name));
    topics.push({ name, partitionCount: topic.value.partitions.length });
  }
  topics.sort((left, right) => (left.name < right.name ? -1 : 1));
  const findings =
    preflight === undefined
      ? success([])
      : await runPreflight(context, { ...preflight, topics: selector, client, source: source.value });
  return findings.ok ? success({ clusterId, topics, findings: findings.value }) : findings;
}
