import { CommandFailure, DenialFailure, type OutputFormat } from '@milena/cli-runtime';
import { controllerConnection } from '@milena/cli-runtime/controller';
import { withCluster, type CommandConfig } from '@milena/cli-runtime/kafka';
import { createQuorumAdmin, createQuorumLeaderChannel, type QuorumAdmin } from '@milena/controller-client';
import type { ErrorName, Result } from '@milena/model';
import { quorumThroughBroker } from './quorum-through-broker';

const EXIT_CODES: Partial<Record<ErrorName, 3 | 124>> = { VOTER_NOT_FOUND: 3, REQUEST_TIMED_OUT: 124 };

/** Options of every command that connects to the quorum. The addresses are `host:port,...`. */
export type QuorumOptions = CommandConfig & { readonly output: OutputFormat } & (
    { readonly bootstrapServer: string } | { readonly bootstrapController: string }
  );

/**
 * Calls `run` with a client that reaches the quorum leader through the brokers or the controllers that the options
 * name. The controllers need no broker, but with TLS the operator role. Throws a failure as a CommandFailure.
 */
export async function withQuorum<Value>(
  options: QuorumOptions,
  run: (admin: QuorumAdmin) => Promise<Result<Value>>,
): Promise<Value> {
  if (!('bootstrapController' in options)) {
    const result = await withCluster(options, ({ any }) => run(quorumThroughBroker(any)));
    // Only a broker checks ACLs. A controller denies a certificate without the role.
    if (!result.ok && result.error.code === 'CLUSTER_AUTHORIZATION_FAILED')
      throw new DenialFailure('CLUSTER', `${result.error.code}: ${result.error.message}`);
    return valueOf(result);
  }
  const channel = createQuorumLeaderChannel(await controllerConnection(options));
  try {
    return valueOf(await run(createQuorumAdmin(channel)));
  } finally {
    channel.close();
  }
}

function valueOf<Value>(result: Result<Value>): Value {
  if (result.ok) return result.value;
  const { code, message } = result.error;
  throw new CommandFailure(EXIT_CODES[code] ?? 1, `${code}: ${message}`);
}
