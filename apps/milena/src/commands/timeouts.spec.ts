import type { Command } from 'commander';
import { createProgram } from '../program';

function timeoutsOf(command: Command, name = command.name()) {
  const own = command.options.filter(({ long }) => long === '--timeout').map((option) => ({ name, option }));
  const nested: typeof own = command.commands.flatMap((each) => timeoutsOf(each, `${name} ${each.name()}`));
  return [...own, ...nested];
}

it.each(timeoutsOf(createProgram({ environment: {} })))('--timeout of $name needs a unit', ({ option }) => {
  const parse = (text: string) => option.parseArg?.(text, 0);
  expect(['500ms', '90s', '24d'].map(parse)).toEqual([500, 90_000, 2_073_600_000]);
  for (const text of ['30', '-1', '10m']) expect(() => parse(text)).toThrow('must be a duration');
  // A timer of 25 days would fire at once.
  for (const text of ['0', '25d']) expect(() => parse(text)).toThrow('must be from 1ms to 24d');
});
