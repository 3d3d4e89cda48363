// The tools that Compose files run to find out whether a cluster is ready.
import { CommandFailure } from '@milena/cli-runtime';
import { withCluster } from '@milena/cli-runtime/kafka';
import { withZookeeper } from '@milena/cli-runtime/zookeeper';
import { apiVersions, KAFKA_APIS, metadata } from '@milena/kafka-protocol';
import { endpointText } from '@milena/model';
import type { KafkaTool, ToolArguments } from './kafka-tool';
import { connected, CONNECTION_OPTIONS, retried, toolConnection, type ToolConnection } from './tool-connection';

const HTTP_TIMEOUT_MS = 5_000;

/** `kafka-broker-api-versions`. */
export const brokerApiVersions: KafkaTool = {
  options: CONNECTION_OPTIONS,
  flags: [],
  async run(given, context) {
    await withCluster(await connected(toolConnection(given), context), async (cluster) => {
      for (const broker of (await cluster.any.request(metadata, { topics: [] })).brokers) {
        const body = { clientSoftwareName: 'milena-cli', clientSoftwareVersion: 'unknown' };
        const { apiKeys } = await (await cluster.connect(broker)).request(apiVersions, body);
        const lines = apiKeys.map(({ apiKey, minVersion, maxVersion }) => {
          const name = KAFKA_APIS.find(({ key }) => key === apiKey)?.name ?? 'UNKNOWN';
          return `\t${name}(${apiKey}): ${minVersion} to ${maxVersion}`;
        });
        const heading = `${endpointText(broker)} (id: ${broker.nodeId} rack: ${broker.rack})`;
        process.stdout.write(`${heading} -> (\n${lines.join(',\n')}\n)\n`);
      }
    });
  },
};

/** `kafka-cluster cluster-id`. */
export const kafkaCluster: KafkaTool = {
  options: ['bootstrap-server|b', 'command-config', 'config|c'],
  flags: [],
  commands: ['cluster-id'],
  async run(given, context) {
    const { clusterId } = await describe(await connected(toolConnection(given, 'config'), context));
    process.stdout.write(`Cluster ID: ${clusterId}\n`);
  },
};

/** `kafka-metadata-quorum describe`. */
export const metadataQuorum: KafkaTool = {
  options: CONNECTION_OPTIONS,
  flags: ['status', 'replication'],
  commands: ['describe'],
  async run(given, context) {
    await context.milena('quorum', 'describe', ...(await connected(toolConnection(given), context)).words);
  },
};

/** Confluent's `cub`. The last argument of each of its commands is a timeout in seconds. */
export const cub: KafkaTool = {
  options: ['bootstrap-server|b', 'config|c'],
  flags: [],
  commands: ['kafka-ready', 'zk-ready', 'sr-ready'],
  run(given) {
    const seconds = Number(given.positionals.at(-1));
    if (given.positionals.length < 3 || !(seconds > 0))
      given.fail('expects kafka-ready BROKERS SECONDS, zk-ready CONNECT SECONDS or sr-ready HOST PORT SECONDS');
    return retried(seconds * 1000, () => checkReady(given));
  },
};

async function checkReady(given: ToolArguments): Promise<void> {
  const [command, first = '', second] = given.positionals;
  if (command === 'zk-ready') return withZookeeper({ connect: first.replace(/\/.*/, '') }, () => Promise.resolve());
  if (command === 'sr-ready') {
    const url = `http://${first}:${second}/config`;
    const response = await fetch(url, { signal: AbortSignal.timeout(HTTP_TIMEOUT_MS) }).catch(() => undefined);
    if (response?.ok !== true) throw new CommandFailure(1, `the schema registry at ${url} is not ready`);
    return;
  }
  if (!/^\d+$/.test(first)) given.fail(`the number of brokers must be an integer, got ${first}`);
  const { brokers } = await describe(toolConnection(given, 'config'));
  if (brokers.length < Number(first))
    throw new CommandFailure(1, `expected ${first} brokers, but found ${brokers.length}`);
}

function describe(connection: ToolConnection) {
  return withCluster(connection, ({ any }) => any.request(metadata, { topics: [] }));
}
