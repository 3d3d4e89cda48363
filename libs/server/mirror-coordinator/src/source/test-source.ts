import type { Plain } from '@milena/cluster-protocol';
import type { KafkaClient } from '@milena/kafka-client';
import { compileTopicSelector, incompleteCheckFinding } from '@milena/mirror';
import { failure, isClusterId, success, ZERO_UUID, type Failure, type Result } from '@milena/model';
import { TimeSlicer } from '@milena/platform';
import type * as Rpc from '@milena/proto/broker/broker_mirror_coordinator';
import { clipMessage } from '../link-report';
import { withoutIdMessage } from '../round/sync-topics';
import { connectionProblem } from './connection-problem';
import { describeSource } from './describe-source';
import { runPreflight, type PreflightContext } from './run-preflight';

/** Each bootstrap server that hangs takes a connection timeout, and the gateway waits for 30 s. */
const TIMEOUT_MS = 25_000;

const TIMEOUT = { code: 'REQUEST_TIMED_OUT', message: `the source has not responded within ${TIMEOUT_MS} ms` } as const;

type Response = Plain<Rpc.TestMirrorSourceResponse>;

/** Handles TestMirrorSource. */
export async function testSource(
  context: PreflightContext,
  request: Plain<Rpc.TestMirrorSourceRequest>,
): Promise<Response> {
  const given = { tls: undefined, sasl: undefined, ...request.connection };
  const isStored = (request.preflight?.linkId ?? '') !== '';
  const stored = isStored ? success(given) : await context.sourceClients.encrypt(given);
  if (!stored.ok) return rejection(stored.error);
  const tested = await context.sourceClients.probe(stored.value, async (client) => {
    const timer = context.platform.timers.after(TIMEOUT_MS, () => client.close());
    const result = await examine(context, client, request);
    timer.cancel();
    return result;
  });
  return tested.ok ? { ...tested.value, storedConnection: stored.value, rejection: '' } : rejection(tested.error);
}

function rejection({ message }: Failure): Response {
  return { rejection: clipMessage(message), clusterId: '', topics: [], findings: [] };
}

async function examine(
  context: PreflightContext,
  client: KafkaClient,
  { connection, topics: selector, preflight }: Plain<Rpc.TestMirrorSourceRequest>,
): Promise<Result<Omit<Response, 'rejection'>>> {
  const { platform, config } = context;
  const source = await describeSource(client);
  if (!source.ok) {
    const error = client.closed.aborted ? TIMEOUT : source.error;
    return failure(error.code, connectionProblem(error, connection));
  }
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
  if (preflight === undefined) return success({ clusterId, topics, findings: [] });
  const found = await runPreflight(context, { ...preflight, topics: selector, client, source: source.value });
  if (found.ok && !client.closed.aborted) return success({ clusterId, topics, findings: found.value });
  // A source that is too large for the time limit can still be mirrored.
  const { message } = found.ok || client.closed.aborted ? TIMEOUT : found.error;
  return success({ clusterId, topics, findings: [incompleteCheckFinding(clipMessage(message))] });
}
