import { existsSync } from 'node:fs';
import { verifyAuditLog } from '@milena/node-security';
import { CommandFailure } from '../../command-failure';

/** `milena audit verify`. */
export function verifyAuditCommand(files: readonly string[]): void {
  const missing = files.find((file) => !existsSync(file));
  if (missing !== undefined) throw new CommandFailure(3, `${missing}: no such file`);
  const chain = verifyAuditLog(files);
  if ('brokenAt' in chain) throw new CommandFailure(1, `${chain.brokenAt} does not follow from the line before it`);
  const start = chain.isFromStart ? 'from the first that was written' : 'behind others that are not here';
  process.stdout.write(`${chain.lines} lines in one chain, ${start}; the last has the hash ${chain.head}\n`);
}
