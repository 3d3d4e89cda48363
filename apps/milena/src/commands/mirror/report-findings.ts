import { CommandFailure, printable } from '@milena/cli-runtime';
import { shellWord } from '@milena/model';
import type { MirrorFinding } from '@milena/proto/admin/mirror';

/** Prints the findings of the preflight check to stderr. Fails if one is blocking, which only a dry run returns. */
export function reportFindings(findings: readonly MirrorFinding[]): void {
  for (const { code, blocking, message } of findings)
    process.stderr.write(`milena: ${blocking ? 'blocker' : 'warning'}: ${printable(`[${code}] ${message}`)}\n`);
  const options = findings.filter(({ blocking }) => blocking).map(({ code }) => `--accept ${shellWord(code)}`);
  if (options.length > 0)
    throw new CommandFailure(1, `the preflight check failed. To continue anyway: ${options.join(' ')}`);
}
