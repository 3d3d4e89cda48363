import { setTimeout as delay } from 'node:timers/promises';
import { AuthenticationFailure, CommandFailure, DenialFailure } from '@milena/cli-runtime';
import { withCluster } from '@milena/cli-runtime/kafka';
import { isSeeding } from '../container-state';
import type { ToolArguments, ToolContext } from './kafka-tool';

/** `default.api.timeout.ms`, for which Kafka's tools wait for a broker. Init containers rely on that. */
const CONNECT_WITHIN_MS = 60_000;
const RETRY_MS = 200;

/** The options with which a wrapper selects its cluster. */
export const CONNECTION_OPTIONS = ['bootstrap-server', 'command-config'] as const;

/** The cluster of a wrapper. */
export interface ToolConnection {
  readonly bootstrapServer: string;
  readonly commandConfig: string | undefined;
  /** The cluster and the file as options of the CLI. */
  readonly words: readonly string[];
}

/** Reads the options that select a cluster, under all the names that Kafka's tools have for them. */
export function toolConnection(given: ToolArguments, ...configOptions: readonly string[]): ToolConnection {
  const bootstrapServer = given.required('bootstrap-server', 'broker-list').replaceAll(/\w+:\/\//g, '');
  const commandConfig = given.text('command-config', ...configOptions);
  const credentials = commandConfig === undefined ? [] : ['--command-config', commandConfig];
  return { bootstrapServer, commandConfig, words: ['--bootstrap-server', bootstrapServer, ...credentials] };
}

/** Waits until a broker accepts the connection, and this container has its initial topics. Throws a CommandFailure. */
export async function connected(connection: ToolConnection, { environment }: ToolContext): Promise<ToolConnection> {
  await retried(CONNECT_WITHIN_MS, async () => {
    if (isSeeding(environment)) throw new CommandFailure(124, 'the initial topics and schemas are not created yet');
    await withCluster(connection, () => Promise.resolve());
  });
  return connection;
}

/** Repeats `attempt` while it throws a CommandFailure that time may cure. Throws the last one at the timeout. */
export async function retried(withinMs: number, attempt: () => Promise<void>): Promise<void> {
  const deadlineMs = performance.now() + withinMs;
  for (;;) {
    try {
      return await attempt();
    } catch (error) {
      const isRejected = error instanceof AuthenticationFailure || error instanceof DenialFailure;
      const isFinal = isRejected || !(error instanceof CommandFailure) || error.exitCode === 2;
      if (isFinal || performance.now() > deadlineMs) throw error;
    }
    await delay(RETRY_MS);
  }
}
