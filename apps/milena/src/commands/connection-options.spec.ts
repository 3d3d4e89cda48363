import { connectsToBrokers } from '@milena/cli-runtime';
import type { Command } from 'commander';
import { createProgram } from '../program';

/** The visible commands that have no subcommands, by their words. */
function leavesOf(command: Command, path: readonly string[] = []): (readonly [string, Command])[] {
  if (command.commands.length === 0) return [[path.join(' '), command]];
  const visible = command.createHelp().visibleCommands(command);
  return command.commands
    .filter((each) => visible.includes(each))
    .flatMap((each) => leavesOf(each, [...path, each.name()]));
}

/** Parses the command with placeholders for what it requires, and returns the options that its action receives. */
async function optionsOf(name: string, environment: NodeJS.ProcessEnv, ...flags: readonly string[]): Promise<unknown> {
  const program = createProgram({ environment });
  const command = new Map(leavesOf(program)).get(name)!;
  command.action(() => undefined).configureOutput({ outputError: () => undefined });
  const required = [
    ...command.registeredArguments.filter((each) => each.required).map(({ argChoices }) => argChoices?.[0] ?? '1'),
    ...command.options.filter(({ mandatory }) => mandatory).map(({ long }) => `${long}=1`),
  ];
  await program.parseAsync([...name.split(' '), ...required, ...flags], { from: 'user' });
  return command.opts();
}

const leaves = leavesOf(createProgram({ environment: {} }));
const names = (connects: boolean) =>
  leaves.filter(([, each]) => connectsToBrokers(each) === connects).map(([name]) => name);

describe('-b', () => {
  it.each(names(true))('selects the cluster of milena %s, as MILENA_BOOTSTRAP_SERVER does', async (name) => {
    const environment = { MILENA_BOOTSTRAP_SERVER: 'variable:1' };
    const byFlag = await optionsOf(name, environment, '-b', 'flag:1');
    expect(byFlag).toMatchObject({ bootstrapServer: 'flag:1' });
    expect(byFlag).not.toHaveProperty('bootstrapController');
    expect(await optionsOf(name, environment)).toMatchObject({ bootstrapServer: 'variable:1' });
  });

  // A new command fails here until it uses addConnectionOptions or has an entry in LOCAL_COMMANDS.
  it.each(names(false))('is rejected with the reason by milena %s', (name) =>
    expect(optionsOf(name, {}, '-b', 'flag:1')).rejects.toThrow(`--bootstrap-server does not apply: milena ${name} `),
  );
});

describe('the connection options', () => {
  it.each([
    ['-b', 'a:1', '--bootstrap-controller', 'a:2'],
    ['--profile', 'a', '--command-config', 'b'],
  ])('reject %s %s with %s %s', (...flags) =>
    expect(optionsOf('quorum describe', {}, ...flags)).rejects.toThrow(/cannot be used with/),
  );
});

describe('a command that calls only controllers', () => {
  const environment = { MILENA_BOOTSTRAP_SERVER: 'variable:1' };

  it('does not use the local controller when the environment names another cluster', () =>
    expect(optionsOf('migrate finalize', environment)).rejects.toThrow('pass --bootstrap-controller'));

  it('ignores the environment with --zookeeper', async () => {
    expect(await optionsOf('migrate check', environment, '--zookeeper', 'zk:1')).toMatchObject({ zookeeper: 'zk:1' });
  });
});
