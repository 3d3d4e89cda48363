import { printable } from '@milena/cli-runtime';

/** Prints to stderr why a change that succeeded may not do what the user intends. */
export function printWarnings(warnings: readonly string[]): void {
  for (const warning of warnings) process.stderr.write(`milena: warning: ${printable(warning)}\n`);
}
