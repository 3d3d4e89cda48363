import type { OutputFormat } from '@milena/cli-runtime';
import type { CommandConfig } from '@milena/cli-runtime/kafka';
import type { QuorumAdmin } from './quorum-admin';
import { quorumThroughBroker } from './quorum-through-broker';
import { quorumThroughController } from './quorum-through-controller';

/** Options of every command that connects to the quorum. The addresses are `host:port,...`. */
export type QuorumOptions = CommandConfig & { readonly output: OutputFormat } & (
    { readonly bootstrapServer: string } | { readonly bootstrapController: string }
  );

/** Returns a client that reaches the quorum leader through the brokers or the controllers that the options name. */
export function quorumClient(options: QuorumOptions): QuorumAdmin {
  return 'bootstrapController' in options ? quorumThroughController(options) : quorumThroughBroker(options);
}
