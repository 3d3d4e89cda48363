import type { Command } from 'commander';
import { createProgram } from '../program';
import { subjectOfArgument } from './metadata/why';

/** The collection of the resources that an argument with this name takes. */
const COLLECTIONS: Readonly<Record<string, string>> = {
  topic: 'topics',
  group: 'groups',
  user: 'users',
  broker: 'brokers',
  node: 'nodes',
  link: 'mirrorLinks',
  subject: 'subjects',
  'transactional-id': 'transactions',
};

const withSubcommands = (command: Command): Command[] => [command, ...command.commands.flatMap(withSubcommands)];
const named = withSubcommands(createProgram({ environment: {} })).flatMap((command) =>
  command.registeredArguments.flatMap((argument) => {
    const collection = COLLECTIONS[argument.name()];
    const parse = (text: string) => String(argument.parseArg?.<unknown>(text, undefined) ?? text);
    return collection === undefined
      ? []
      : [{ place: `${command.parent?.name()} ${command.name()}`, collection, parse }];
  }),
);

it.each(named)('$place takes an id or a name in $collection', ({ collection, parse }) => {
  expect([parse('7'), parse(`${collection}/7`)]).toEqual(['7', '7']);
});

it('removes one prefix from a group id, and retains its slashes', () => {
  const { parse } = named.find(({ collection }) => collection === 'groups')!;
  const given = ['team/a', 'groups/team/a', 'groups/groups/a', 'topics/a', 'groups/'];
  expect(given.map(parse)).toEqual(['team/a', 'team/a', 'groups/a', 'topics/a', 'groups/']);
});

it.each([
  ['topics/orders/partitions/3', 'orders-3'],
  ['topics/app-1/configs/retention.ms', 'topic:app-1/retention.ms'],
  ['brokers/1', 'broker:1'],
  ['znodes/locks/a-1', 'znode:/locks/a-1'],
])('reads the subject %s as %s', (name, subject) => {
  expect(subjectOfArgument(name)).toEqual(subjectOfArgument(subject));
});
