import { existsSync } from 'node:fs';
import { verifyAuditLog } from '@milena/audit-log';
import { CommandFailure } from '@milena/cli-runtime';

/** `milena audit verify`. Fails unless the chain begins with the first record, or continues from the hash `since`. */
export function verifyAuditCommand(
  files: readonly string[],
  { since }: { readonly since?: string },
  output: { write(text: string): unknown } = process.stdout,
): void {
  const missing = files.find((file) => !existsSync(file));
  if (missing !== undefined) throw new CommandFailure(3, `${missing}: no such file`);
  const chain = verifyAuditLog(files, since);
  if ('brokenAt' in chain) throw new CommandFailure(1, `${chain.brokenAt} does not follow from the line before it`);
  const start =
    chain.missingUpTo === undefined
      ? 'from the first that was written'
      : 'after older lines that are not in these files';
  output.write(`${chain.lines} lines in one chain, ${start}; the last has the hash ${chain.head}\n`);
  if (chain.unrecorded > 0) output.write(`${chain.unrecorded} events were counted but not recorded\n`);
  if (since !== undefined && !chain.continuesSince)
    throw new CommandFailure(1, `the chain does not contain the hash ${since}: records were rotated away or removed`);
  if (since === undefined && chain.missingUpTo !== undefined)
    throw new CommandFailure(
      1,
      `older records were rotated away or removed, up to the hash ${chain.missingUpTo}; list the older files first (FILE.1 FILE), or pass --since with the last hash of an earlier verification`,
    );
}
