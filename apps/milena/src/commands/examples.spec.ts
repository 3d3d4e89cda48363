import type { Command } from 'commander';
import { createProgram } from '../program';

/** A command and its subcommands by full name, without the hidden ones. */
function commandsOf(command: Command, name = command.name()): (readonly [string, Command])[] {
  const visible = command.createHelp().visibleCommands(command);
  const subcommands = command.commands.filter((each) => visible.includes(each));
  return [[name, command], ...subcommands.flatMap((each) => commandsOf(each, `${name} ${each.name()}`))];
}

/** The command lines in the Examples section of a command's help. */
function examplesOf(command: Command): string[] {
  let help = '';
  command.configureOutput({ writeOut: (text) => void (help += text) }).outputHelp();
  return help.split('\nExamples:\n')[1]?.match(/^ {2}[^#].*/gm) ?? [];
}

/** Parses a shell line with the real definitions, without running it. Returns the full name of the command it selects. */
function parse(line: string): string | undefined {
  const program = createProgram({ environment: {} });
  let selected: string | undefined;
  const stop = new Error('parsed');
  // The program's hook runs before the command's own, which would read the files that the example names.
  program.hook('preAction', (_, action) => {
    selected = commandsOf(program).find(([, command]) => command === action)?.[0];
    throw stop;
  });
  const words = /\bmilena ([^|)]*)/.exec(line)?.[1]?.match(/'[^']*'|\S+/g) ?? [];
  const args = words.map((word) => word.replaceAll("'", ''));
  expect(() => program.parse(args, { from: 'user' })).toThrow(stop);
  return selected;
}

describe.each(commandsOf(createProgram({ environment: {} })))('the help of %s', (name, command) => {
  it('has at least one example, and each is a valid use of this command', () => {
    const examples = examplesOf(command);
    expect(examples).not.toEqual([]);
    for (const line of examples) expect(`${parse(line)} `).toMatch(new RegExp(`^${name} `));
  });

  it('describes the command and each of its arguments and options', () => {
    expect(command.description()).not.toBe('');
    const parameters = [...command.registeredArguments, ...command.options];
    expect(parameters.filter(({ description }) => description === '').map((each) => each.name())).toEqual([]);
  });
});
