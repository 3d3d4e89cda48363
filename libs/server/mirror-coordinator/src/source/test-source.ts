import type { Plain } from '@milena/cluster-protocol';
import { compileTopicSelector } from '@milena/mirror';
import { failure, isClusterId, success, ZERO_UUID, type Result } from '@milena/model';
import { TimeSlicer } from '@milena/platform';
import type * as Rpc from '@milena/proto/broker/broker_mirror_coordinator';
import type { CoordinatorContext } from '../coordinator-context';
import { clipMessage } from '../link-report';
import { withoutIdMessage } from '../round/sync-topics';
import { connectionProblem } from './connection-problem';
import { describeSource } from './describe-source';

/** Each bootstrap server that hangs takes a connection timeout, and the gateway waits for 30 s. */
const TIMEOUT_MS = 25_000;

type Response = Plain<Rpc.TestMirrorSourceResponse>;

/** Handles TestMirrorSource. */
export async function testSource(
  context: CoordinatorContext,
  request: Plain<Rpc.TestMirrorSourceRequest>,
): Promise<Response> {
  const tested = await selectTopics(context, request);
  return tested.ok
    ? { ...tested.value, rejection: '' }
    : { rejection: clipMessage(tested.error.message), clusterId: '', topics: [] };
}

async function selectTopics(
  { sourceClients, platform, config }: CoordinatorContext,
  { connection, topics: selector }: Plain<Rpc.TestMirrorSourceRequest>,
): Promise<Result<Omit<Response, 'rejection'>>> {
  const source = await sourceClients.probe({ tls: undefined, sasl: undefined, ...connection }, async (client) => {
    const timer = platform.timers.after(TIMEOUT_MS, () => client.close());
    const described = await describeSource(client);
    timer.cancel();
    return client.closed.aborted
      ? failure('REQUEST_TIMED_OUT', `no broker has responded within ${TIMEOUT_MS} ms`)
      : described;
  });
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
  return success({ clusterId, topics: topics.sort((left, right) => (left.name < right.name ? -1 : 1)) });
}
