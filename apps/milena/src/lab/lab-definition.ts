import { tmpdir } from 'node:os';
import { resolve } from 'node:path';
import { count, nonNegativeInteger, outputOption, type MilenaCommand, type ProgramContext } from '@milena/cli-runtime';
import { InvalidArgumentError, Option } from 'commander';
import { EXPERIMENTS, LAB_MODES, type LabOptions } from './lab-options';

const PARTITIONS_MAX = 100_000;

/** `milena lab`. */
export function addLab(program: MilenaCommand, { environment }: ProgramContext): void {
  program
    .command('lab')
    .description('Benchmark ZooKeeper mode against KRaft on this machine (about two minutes)')
    .example('Compare controller failover times', 'milena lab --experiment controller-dies --plot failover.svg')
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
    .action(async (options: LabOptions) => {
      const { runLab } = await import('./lab-command.js');
      await runLab({ ...options, data: resolve(options.data) }, environment);
    });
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
