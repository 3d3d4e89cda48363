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
    .option('--bash-line <line>')
    .action(async (words: string[], { bashLine }: { readonly bashLine?: string }) => {
      const { parseBashLine } = await import('./bash-line.js');
      const { completions } = await import('./completions.js');
      const { clusterNames } = await import('./cluster-names.js');
      const bash = bashLine === undefined ? undefined : parseBashLine(bashLine);
      const candidates = await completions(program, bash?.words ?? words, clusterNames(environment));
      const lines = candidates.flatMap(({ word, description }) =>
        bash === undefined ? `${word}\t${description}` : (bash.restOf(word) ?? []),
      );
      const text = lines.map((line) => `${line}\n`).join('');
      // Exit explicitly: a lookup that timed out may still have an open socket.
      process.stdout.write(text, () => process.exit(0));
    });
}
