import type { CommandConfig } from '../kafka/client-security';
import type { OutputFormat } from '../output/printer';

/** Options of every command that asks brokers. */
export interface ClusterOptions extends CommandConfig {
  /** `host:port,...`. */
  readonly bootstrapServer: string;
  readonly output: OutputFormat;
}
