import { tmpdir } from 'node:os';
import { resolve } from 'node:path';
import { CommandFailure, count, nonNegativeInteger, outputOption } from '@milena/cli-runtime';
import { Command, InvalidArgumentError, Option } from 'commander';
import { runLab } from './lab-command.ts';
import { EXPERIMENTS, LAB_MODES, type LabOptions } from './lab-options.ts';

const PARTITIONS_MAX = 100_000;

/** Parses the command line and runs the lab. `milenaBundle` is the path of the CLI that runs the nodes. */
export async function main(milenaBundle: string): Promise<void> {
  const options = new Command('npm run lab --')
    .description('Benchmark ZooKeeper mode against KRaft on this machine (about two minutes)')
    .addOption(listOption('--partitions <n,...>', 'Cluster sizes to measure, in partitions', sizes, [100, 1_000]))
    .option('--rounds <n>', 'Runs per experiment; the median is reported', count, 1)
    .addOption(listOption('--experiment <name,...>', 'Experiments to run', listOf(EXPERIMENTS), EXPERIMENTS))
    .addOption(listOption('--mode <name,...>', 'Metadata modes to measure', listOf(LAB_MODES), LAB_MODES))
    .option(
      '--zookeeper <host:port/chroot>',
      'Use an external ZooKeeper instead of the shim; the znodes are not cleaned up',
    )
    .addOption(
      new Option('--data <directory>', 'Directory for temporary cluster data').default(
        tmpdir(),
        'the system temporary directory',
      ),
    )
    .option('--plot <file.svg>', 'Also write the results as an SVG chart')
    .addOption(outputOption())
    .parse()
    .opts<Omit<LabOptions, 'milenaBundle'>>();
  try {
    await runLab({ ...options, data: resolve(options.data), milenaBundle }, process.env);
  } catch (error) {
    if (!(error instanceof CommandFailure)) throw error;
    process.stderr.write(`lab: ${error.message}\n`);
    process.exitCode = error.exitCode;
  }
}

function listOption<Item>(
  flags: string,
  description: string,
  parse: (text: string) => readonly Item[],
  byDefault: readonly Item[],
): Option {
  return new Option(flags, description).argParser(parse).default(byDefault, byDefault.join());
}

function sizes(text: string): readonly number[] {
  const numbers = text.split(',').map(nonNegativeInteger);
  if (numbers.some((each) => each < 1 || each > PARTITIONS_MAX)) {
    throw new InvalidArgumentError(`Each must be from 1 to ${PARTITIONS_MAX}.`);
  }
  return [...new Set(numbers)].sort((left, right) => left - right);
}

function listOf<Name extends string>(known: readonly Name[]): (text: string) => readonly Name[] {
  return (text) => {
    const wanted = text.split(',');
    const unknown = wanted.find((each) => !known.some((name) => name === each));
    if (unknown !== undefined) throw new InvalidArgumentError(`${unknown} is not one of ${known.join(', ')}.`);
    return known.filter((name) => wanted.includes(name));
  };
}
