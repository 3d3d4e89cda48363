import type { MilenaCommand, ProgramContext } from '@milena/cli-runtime';
import { Argument } from 'commander';
import { COMPLETION_SHELLS, type CompletionShell } from './completion-script';

/** Adds `milena completion`, and the hidden `__complete` command that the shell runs when Tab is pressed. */
export function addCompletion(program: MilenaCommand, { environment }: ProgramContext): void {
  program
    .command('completion')
    .description('Print a shell completion script')
    .example('Enable completion in the current bash session', 'source <(milena completion bash)')
    .example('Enable completion in the current fish session', 'milena completion fish | source')
    .addArgument(new Argument('<shell>', 'Shell to print the script for').choices(COMPLETION_SHELLS))
    .action(async (shell: CompletionShell) => {
      const { completionScript } = await import('./completion-script.js');
      process.stdout.write(completionScript(shell, [process.execPath, process.argv[1] ?? 'milena']));
    });
  program
    .command('__complete', { hidden: true })
    .argument('[words...]')
    .action(async (words: string[]) => {
      const { completions } = await import('./completions.js');
      const { clusterNames } = await import('./cluster-names.js');
      const candidates = await completions(program, words, clusterNames(environment));
      const text = candidates.map(({ word, description }) => `${word}\t${description}\n`).join('');
      // Exit explicitly: a lookup that timed out may still have an open socket.
      process.stdout.write(text, () => process.exit(0));
    });
}
