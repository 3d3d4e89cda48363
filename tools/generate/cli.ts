// Renders docs/reference/cli.md from the command definitions of apps/milena.
import { join } from 'node:path';
import type { Command } from 'commander';
import type { Plugin } from 'esbuild';
import { format, resolveConfig } from 'prettier';
import { loadSource, root } from './load-source.ts';

/** Path of the CLI reference. */
export const cliPage = join(root, 'docs', 'reference', 'cli.md');

const HELP_WIDTH = 110;

/** Leaves out the command implementations, which the definitions load with import() and the help does not need. */
const definitionsOnly: Plugin = {
  name: 'definitions-only',
  setup: (build) =>
    build.onResolve({ filter: /./ }, ({ kind }) => (kind === 'dynamic-import' ? { external: true } : undefined)),
};

interface Subcommand {
  command: Command;
  path: string[];
}

/** Lists a command and its subcommands, depth first, without the hidden ones. */
function commandsOf(command: Command, path = [command.name()]): Subcommand[] {
  const visible = command.createHelp().visibleCommands(command);
  const subcommands = command.commands.filter((each) => visible.includes(each));
  return [{ command, path }, ...subcommands.flatMap((each) => commandsOf(each, [...path, each.name()]))];
}

function section({ command, path }: Subcommand) {
  let help = '';
  command.configureOutput({
    writeOut: (text: string) => (help += text),
    getOutHelpWidth: () => HELP_WIDTH,
    getOutHasColors: () => false,
  });
  command.outputHelp();
  return `${'#'.repeat(Math.max(2, path.length))} ${path.join(' ')}\n\n\`\`\`text\n${help}\`\`\`\n`;
}

/** Returns the text of the CLI reference. */
export async function renderCliPage() {
  const { createProgram } = await loadSource<{ createProgram(context: { environment: NodeJS.ProcessEnv }): Command }>(
    'apps/milena/src/program.ts',
    [definitionsOnly],
  );
  const commands = commandsOf(createProgram({ environment: {} }));
  const index = commands
    .filter(({ path }) => path.length === 2)
    .map(({ command, path }) => `| [\`${path.join(' ')}\`](#${path.join('-')}) | ${command.description()} |`);
  const page = `# CLI reference

<!-- Written by \`npm run generate\` from apps/milena/src/commands. Do not edit. -->

This page is the \`--help\` output of every \`milena\` command. In a clone of the repository, use \`npm run --silent milena --\` in place of \`milena\`. [Profiles and environment variables](../operate/cli-profiles.md) explains how a command selects its cluster.

| Command | Description |
| --- | --- |
${index.join('\n')}

## Output and exit codes

Commands print data to stdout and messages to stderr. For scripts, use \`--output json\`, \`yaml\` or \`ndjson\`. On a terminal, control characters are shown as \`\\xNN\`.

A time without a zone is UTC, as in Kafka's tools. A command prints the time that it uses to stderr.

| Exit code | Meaning |
| --- | --- |
| 0 | Success |
| 1 | The operation failed or was rejected |
| 2 | Invalid usage or configuration |
| 3 | Not found |
| 4, 5 | \`cluster health\`: the cluster is degraded (4) or unavailable (5) |
| 4, 5 | \`topic verify\`: a replica has a problem (4) or was not checked (5) |
| 4, 5 | \`mirror verify\`: the mirror differs (4) or was not compared completely (5) |
| 124 | Timed out |
| 130, 143 | Interrupted by SIGINT (130) or SIGTERM (143) before the end |

${commands.map(section).join('\n')}`;
  return format(page, { ...(await resolveConfig(cliPage)), parser: 'markdown' });
}
