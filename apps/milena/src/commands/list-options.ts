import { count, type GatewayOptions } from '@milena/cli-runtime';
import type { Command } from 'commander';

/** The options of a command that lists with `filter` and `order_by`. */
export interface ListOptions extends GatewayOptions {
  readonly filter?: string;
  readonly orderBy?: string;
  readonly limit?: number;
}

/** Adds `--filter`, `--order-by` and `--limit`. `fields` names the fields of the list, for the help. */
export function addListOptions(command: Command, fields: string): Command {
  return command
    .option('--filter <expression>', `Show only the rows that match; fields: ${fields}`)
    .option('--order-by <fields>', 'Sort by these fields, comma-separated, each optionally followed by desc')
    .option('--limit <count>', 'Show at most this many rows', count);
}
