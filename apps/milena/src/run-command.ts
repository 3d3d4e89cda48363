import { CommandFailure, DenialFailure, type ProgramContext } from '@milena/cli-runtime';
import type { Command } from 'commander';
import { createProgram } from './program';
import { requiredAcl } from './required-acls';

/** Runs the command that `words` select. If a broker denies it, the CommandFailure names the ACL that it needs. */
export async function runCommand(words: readonly string[], context: ProgramContext): Promise<void> {
  const program = createProgram(context);
  let running: Command = program;
  program.hook('preAction', (_, command) => void (running = command));
  try {
    await program.parseAsync(words, { from: 'user' });
  } catch (error) {
    if (!(error instanceof DenialFailure)) throw error;
    const acl = requiredAcl(running, error.resourceType);
    if (acl === undefined) throw error;
    throw new CommandFailure(error.exitCode, `${error.message.replace(/\.$/, '')}; the command needs ${acl}`);
  }
}
