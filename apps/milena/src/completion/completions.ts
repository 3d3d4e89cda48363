import { connectsToCluster, type ConnectionFlags } from '@milena/cli-runtime';
import { printable } from '@milena/model';
import type { Argument, Command, Option } from 'commander';

/** A completion candidate for the word at the cursor. */
export interface Candidate {
  readonly word: string;
  readonly description: string;
}

/** Looks up topic, group, broker or subject names in a cluster. Never rejects, and has a short timeout. */
export interface NameSource {
  names(kind: NameKind, flags: ConnectionFlags): Promise<readonly string[]>;
}

/** A kind of cluster resource. Arguments and options with one of these names are completed from the cluster. */
export type NameKind = 'topic' | 'group' | 'broker' | 'subject';

const NAME_KINDS: readonly NameKind[] = ['topic', 'group', 'broker', 'subject'];

/**
 * The parsed words typed so far: the command, the option that is waiting for its value, and the positional arguments.
 */
interface Typed {
  readonly command: Command;
  readonly waiting: Option | undefined;
  readonly given: readonly string[];
  /** The option values, by commander's attribute name. */
  readonly values: Readonly<Record<string, string>>;
}

/** Returns the completions of the last of `words`, which may be empty. `words` excludes the program name. */
export async function completions(
  program: Command,
  words: readonly string[],
  source: NameSource,
): Promise<readonly Candidate[]> {
  const current = words.at(-1) ?? '';
  const typed = parseTypedWords(program, words.slice(0, -1));
  const candidates = await candidatesFor(typed, current, source);
  // A line break in a name would forge a candidate, and the shell prints candidates to the terminal.
  return candidates.filter(({ word }) => word.startsWith(current) && printable(word) === word);
}

async function candidatesFor(typed: Typed, current: string, source: NameSource): Promise<readonly Candidate[]> {
  const { command, waiting, given } = typed;
  if (waiting !== undefined) return valuesOf(waiting.attributeName(), waiting.argChoices, typed, source);
  const help = command.createHelp();
  if (current.startsWith('-')) {
    return help.visibleOptions(command).map(({ long, short, description }) => plain(long ?? short ?? '', description));
  }
  const commands = help.visibleCommands(command);
  if (commands.length > 0) return commands.map((each) => plain(each.name(), each.description()));
  const argument = argumentAt(command, given.length);
  return argument === undefined ? [] : valuesOf(argument.name(), argument.argChoices, typed, source);
}

function argumentAt({ registeredArguments }: Command, index: number): Argument | undefined {
  const last = registeredArguments.at(-1);
  return registeredArguments[index] ?? (last?.variadic === true ? last : undefined);
}

async function valuesOf(
  name: string,
  choices: readonly string[] | undefined,
  { command, given, values }: Typed,
  source: NameSource,
): Promise<readonly Candidate[]> {
  if (choices !== undefined) return choices.map((choice) => plain(choice, ''));
  // In `config get <resource> <name>`, the first argument determines what kind of name the second is.
  const meant = name === 'name' ? given[0] : name;
  const kind = NAME_KINDS.find((each) => each === meant);
  if (kind === undefined || !connectsToCluster(command)) return [];
  const { bootstrapServer, adminServer, commandConfig, profile } = values;
  const names = await source.names(kind, { bootstrapServer, adminServer, commandConfig, profile });
  return names.map((each) => plain(each, kind));
}

function parseTypedWords(program: Command, words: readonly string[]): Typed {
  let command = program;
  let waiting: Option | undefined;
  let given: string[] = [];
  const values: Record<string, string> = {};
  for (const word of words) {
    if (waiting !== undefined) {
      values[waiting.attributeName()] = word;
      waiting = undefined;
    } else if (word.startsWith('-')) {
      const [flag = '', value] = word.split('=', 2);
      const option = command.options.find(({ long, short }) => long === flag || short === flag);
      if (value !== undefined && option !== undefined) values[option.attributeName()] = value;
      if (value === undefined && option?.required === true) waiting = option;
    } else {
      const next = command.commands.find((each) => each.name() === word);
      if (next === undefined) given = [...given, word];
      else [command, given] = [next, []];
    }
  }
  return { command, waiting, given, values };
}

function plain(word: string, description: string): Candidate {
  return { word, description };
}
