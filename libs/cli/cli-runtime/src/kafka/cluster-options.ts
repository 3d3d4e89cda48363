import type { CommandConfig } from './client-security';
import type { OutputFormat } from '../output/printer';

/** Options of every command that connects to brokers. */
export interface ClusterOptions extends CommandConfig {
  /** Bootstrap brokers, as `host:port,...`. */
  readonly bootstrapServer: string;
  readonly output: OutputFormat;
}
