import { CommandFailure } from '@milena/cli-runtime';
import { MILENA_VERSION } from '@milena/model';
import { consoleConsumer, consoleProducer } from './console-clients';
import { brokerApiVersions, cub, kafkaCluster, metadataQuorum } from './health-checks';
import { ToolArguments, toolUsage, type KafkaTool, type ToolContext } from './kafka-tool';
import { kafkaTopics } from './kafka-topics';

/** The server's code is loaded only for the tools that need it, because health checks run often. */
const startScripts = () => import('./start-scripts.js');

const TOOLS: ReadonlyMap<string, KafkaTool> = new Map([
  ['cub', cub],
  ['kafka-broker-api-versions', brokerApiVersions],
  ['kafka-cluster', kafkaCluster],
  ['kafka-console-consumer', consoleConsumer],
  ['kafka-console-producer', consoleProducer],
  ['kafka-metadata-quorum', metadataQuorum],
  ['kafka-topics', kafkaTopics],
]);

/** The commands of the CLI that do the work of the tools that have no wrapper. */
const ALTERNATIVES: ReadonlyMap<string, string> = new Map([
  ['kafka-acls', 'milena acl'],
  ['kafka-configs', 'milena config, milena user or milena quota'],
  ['kafka-consumer-groups', 'milena group'],
]);

/** Runs the wrapper of the tool with this name, which may end in `.sh`. Throws a CommandFailure. */
export async function runKafkaTool(script: string, words: readonly string[], context: ToolContext): Promise<void> {
  const name = script.replace(/\.sh$/, '');
  if (name === 'zookeeper-server-start') return (await startScripts()).startZookeeper(words);
  const tool = name === 'kafka-storage' ? (await startScripts()).kafkaStorage : TOOLS.get(name);
  if (tool === undefined)
    throw new CommandFailure(2, `this image has no ${name}; use ${ALTERNATIVES.get(name) ?? 'the CLI milena'}`);
  if (words.includes('--version')) return void process.stdout.write(`${MILENA_VERSION} (Milena)\n`);
  if (words.includes('--help')) return void process.stdout.write(`${toolUsage(name, tool)}\n`);
  await tool.run(new ToolArguments(name, tool, words), context);
}
