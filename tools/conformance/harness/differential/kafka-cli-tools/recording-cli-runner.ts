import { spawn } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { mainClasses } from '../../clients/kafka-tools.ts';
import { kafkaClassPath } from '../../prerequisites.ts';
import { expect, until } from '../../process.ts';
import { temporaryDirectory } from '../../temporary-directory.ts';

type Replacement = [pattern: RegExp, text: string];

/** Replacements for output that is not compared: values that vary per run, column widths and error texts. */
const accidental: Replacement[] = [
  [/(errors\.\w+Exception): .*/, '$1'],
  [/(Error while executing \w+ command :) .*/, '$1'],
  [/(Could not upgrade \S+ to \d+\.) .*/, '$1'],
  [/\/tmp\/[^",]*/g, 'DIRECTORY'],
  [/127\.0\.0\.1:\d+/g, 'ADDRESS'],
  [/\b[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}\b/g, 'UUID'],
  [/(?<![\w-])[\w-]{22}(?![\w-])/g, 'ID'],
  [/\b1\d{12}\b/g, 'TIME'],
  [/\d{4}-\d\d-\d\d[ T:]+\d\d:\d\d:\d\d[\d:,.]*/g, 'TIME'],
  [/\s+/g, ' '],
];
const isChange = / (--create|--alter|--delete|--execute|upgrade)\b/;
/** Whether a line is blank, part of a stack trace or an SLF4J notice. */
const isNoise = (line: string) => line.trim() === '' || /^(SLF4J|\s+at |\s+\.\.\. \d+ more)/.test(line);

/** Runs Apache Kafka's tools against one broker and records their output in `responses`, by name. */
export class RecordingCliRunner {
  readonly address: string;
  responses = new Map<string, unknown>();
  #child;
  #lines;
  #directory = temporaryDirectory('tools');

  constructor(address: string) {
    this.address = address;
    const java = ['-Xmx512m', '-XX:TieredStopAtLevel=1', '-cp', kafkaClassPath()];
    this.#child = spawn('java', [...java, join(import.meta.dirname, 'Tools.java')], {
      stdio: ['pipe', 'pipe', 'ignore'],
      cwd: this.#directory,
    });
    this.#lines = createInterface({ input: this.#child.stdout })[Symbol.asyncIterator]();
  }

  /** Writes a file that a tool is given, and gives its path. */
  file(name: string, content: string | object) {
    const path = join(this.#directory, name);
    writeFileSync(path, typeof content === 'string' ? content : JSON.stringify(content));
    return path;
  }

  /**
   * Runs a tool with its command-line arguments, preceded by `--bootstrap-server`. `without` are patterns of measured
   * values to ignore, and `only` selects the lines to compare.
   */
  async compare(
    title: string,
    command: string,
    {
      input,
      without = [],
      only = /./,
      addressed,
    }: { input?: string; without?: RegExp[]; only?: RegExp; addressed?: boolean } = {},
  ) {
    const { code, output } = await this.#run(command, { input, addressed });
    if (code === 0 && isChange.test(command)) await this.#untilApplied();
    const replaced = [...without.map((pattern): Replacement => [pattern, 'MEASURED']), ...accidental];
    const plain = (line: string) =>
      replaced.reduce((text, [pattern, name]) => text.replace(pattern, name), line).trim();
    const lines = output.split('\n').filter((line) => !isNoise(line) && only.test(line));
    this.responses.set(title, { ExitCode: code, Output: lines.map((line) => ({ Name: plain(line) })) });
    return output;
  }

  async #run(
    command: string,
    { input, addressed = true }: { input?: string | undefined; addressed?: boolean | undefined } = {},
  ): Promise<{ code: number; output: string }> {
    const [script, ...given] = command.split(' ');
    const args = [...(addressed ? ['--bootstrap-server', this.address] : []), ...given];
    const classes: Record<string, string> = mainClasses;
    const request = { main: classes[script!], args: args.map((arg) => arg.replace('ADDRESS', this.address)), input };
    this.#child.stdin.write(`${JSON.stringify(request)}\n`);
    const { value, done } = await this.#lines.next();
    expect(!done, `${command}: the tools' process has ended`);
    return JSON.parse(value);
  }

  /**
   * Kafka responds before its broker has applied a change. Changes apply in order, so this waits for a later marker
   * change.
   */
  async #untilApplied() {
    const quotas = 'kafka-configs --entity-type clients --entity-name later';
    const quota = `producer_byte_rate=${1000 + this.responses.size}`;
    await this.#run(`${quotas} --alter --add-config ${quota}`);
    await until('a change to be applied', 30_000, async () =>
      (await this.#run(`${quotas} --describe`)).output.includes(quota),
    );
  }

  close() {
    this.#child.kill('SIGKILL');
  }
}
