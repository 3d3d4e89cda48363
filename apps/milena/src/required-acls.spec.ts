import { connectsToBrokers } from '@milena/cli-runtime';
import type { Command } from 'commander';
import { createProgram } from './program';
import { REQUIRED_ACLS } from './required-acls';

/** The commands that a broker never denies. They show what the caller may see. */
const UNRESTRICTED = ['topic list', 'group list', 'broker list', 'broker describe', 'features describe'];

function brokerCommands(command: Command, path: readonly string[] = []): string[] {
  if (command.commands.length === 0) return connectsToBrokers(command) ? [path.join(' ')] : [];
  const visible = command.createHelp().visibleCommands(command);
  return visible.flatMap((each) => brokerCommands(each, [...path, each.name()]));
}

it('has the ACLs of every command that a broker can deny', () => {
  const commands = brokerCommands(createProgram({ environment: {} }));
  expect([...Object.keys(REQUIRED_ACLS), ...UNRESTRICTED].sort()).toEqual(commands.sort());
});
