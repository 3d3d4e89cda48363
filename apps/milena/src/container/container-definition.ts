import type { MilenaCommand, ProgramContext } from '@milena/cli-runtime';

/** The hidden commands that the scripts of the development image run (docker/dev). */
export function addContainer(program: MilenaCommand, { environment }: ProgramContext): void {
  program
    .command('dev-container', { hidden: true })
    .action(async () => (await import('./run-container.js')).runContainer(environment));
  program
    .command('kafka-tool', { hidden: true })
    .argument('<name>')
    .argument('[word...]')
    .action(async (name: string, words: string[]) => {
      const milena = async (...command: string[]) => void (await program.parseAsync(command, { from: 'user' }));
      await (await import('./kafka-tools/run-kafka-tool.js')).runKafkaTool(name, words, { environment, milena });
    });
}
