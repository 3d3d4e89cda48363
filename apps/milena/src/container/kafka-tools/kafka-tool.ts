import { parseArgs } from 'node:util';
import { CommandFailure } from '@milena/cli-runtime';

/** What a wrapper needs besides its arguments. */
export interface ToolContext {
  readonly environment: NodeJS.ProcessEnv;
  /** Runs a command of the CLI. */
  readonly milena: (...words: string[]) => Promise<void>;
}

/** A wrapper with the name and the usual options of one of Apache Kafka's or Confluent's tools. */
export interface KafkaTool {
  /** The options with a value, as `name`, or as `name|n` with a short form. */
  readonly options: readonly string[];
  readonly flags: readonly string[];
  /** The words that select an action, if the tool has such. */
  readonly commands?: readonly string[];
  readonly run: (given: ToolArguments, context: ToolContext) => Promise<void>;
}

/** Lists what a wrapper supports. */
export function toolUsage(name: string, { options, flags, commands = [] }: KafkaTool): string {
  const names = [...flags, ...options].map((option) => `--${option.split('|')[0]}`);
  return `${name} wraps Milena's CLI, and supports only ${[...commands, ...names].join(', ')}; see milena --help for more`;
}

/** The parsed command line of a wrapper. Every method throws a CommandFailure for a mistake. */
export class ToolArguments {
  readonly positionals: readonly string[];
  readonly #values = new Map<string, readonly string[]>();

  constructor(
    private readonly name: string,
    private readonly tool: KafkaTool,
    words: readonly string[],
  ) {
    const valued = tool.options.map((option) => option.split('|'));
    const options = Object.fromEntries(
      valued.map(([long = '', short]) => [long, { type: 'string' as const, ...(short && { short }) }]),
    );
    const { tokens, positionals } = parseArgs({ args: [...words], options, strict: false, tokens: true });
    this.positionals = positionals;
    for (const token of tokens) {
      if (token.kind !== 'option') continue;
      if (!Object.hasOwn(options, token.name) && !tool.flags.includes(token.name))
        this.reject(`option ${token.rawName}`);
      if (Object.hasOwn(options, token.name) && token.value === undefined) this.fail(`${token.rawName} needs a value`);
      this.#values.set(token.name, [...this.all(token.name), token.value ?? '']);
    }
    const [command] = positionals;
    if (command === undefined && tool.commands !== undefined) this.fail(`needs one of ${tool.commands.join(', ')}`);
    if (command !== undefined && tool.commands?.includes(command) !== true) this.reject(`argument ${command}`);
  }

  has(option: string): boolean {
    return this.#values.has(option);
  }

  all(option: string): readonly string[] {
    return this.#values.get(option) ?? [];
  }

  /** The last value of the first of these options that is given. */
  text(...options: readonly string[]): string | undefined {
    return options.map((option) => this.all(option).at(-1)).find((value) => value !== undefined);
  }

  required(...options: readonly string[]): string {
    return this.text(...options) ?? this.fail(`--${options[0]} is required`);
  }

  /** Repeats an option, if it is given, for the CLI, which may have another name for it. */
  forward(option: string, as = option): readonly string[] {
    return this.all(option).map((value) => (this.tool.flags.includes(option) ? `--${as}` : `--${as}=${value}`));
  }

  /** Fails for something that the real tool may have, and the wrapper lacks. */
  reject(what: string): never {
    throw new CommandFailure(2, `unsupported ${what}: ${toolUsage(this.name, this.tool)}`);
  }

  fail(message: string): never {
    throw new CommandFailure(2, `${this.name}: ${message}`);
  }
}
