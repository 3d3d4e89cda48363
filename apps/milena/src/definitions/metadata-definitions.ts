import { nonNegativeInteger, outputOption, type OutputFormat } from '@milena/cli-runtime';
import { Argument, type Command } from 'commander';
import type { DumpOptions } from '../commands/metadata/metadata-dump';
import type { TailOptions } from '../commands/metadata/metadata-tail';
import { DEV_DATA, devNodeDirectory } from '../dev/dev-directories';
import { devKind } from '../dev/dev-kinds';

const LINES = 10;

/** `milena metadata` and `milena why`. */
export function addMetadata(program: Command): void {
  const metadata = program
    .command('metadata')
    .description('Inspect the metadata log on disk; read-only, and safe while the node is running');
  metadata
    .command('dump')
    .description('Print all records of a metadata log')
    .addArgument(pathArgument())
    .option('--from <offset>', 'First offset to print', nonNegativeInteger, 0)
    .addOption(outputOption())
    .action(async (path: string, options: DumpOptions) =>
      (await import('../commands/metadata/metadata-dump.js')).dumpMetadata(path, options),
    );
  metadata
    .command('tail')
    .description('Print the last records of a metadata log')
    .addArgument(pathArgument())
    .option('-n, --lines <n>', 'Number of records to print', nonNegativeInteger, LINES)
    .option('-f, --follow', 'Keep printing new records until interrupted')
    .addOption(outputOption())
    .action(async (path: string, options: TailOptions) =>
      (await import('../commands/metadata/metadata-tail.js')).tailMetadata(path, options),
    );
  metadata
    .command('at')
    .description('Print the cluster metadata as of an offset or a time')
    .argument('<point>', 'An offset, milliseconds since the Unix epoch, or a time such as 2026-11-22T07:00:00Z')
    .addArgument(pathArgument())
    .addOption(outputOption())
    .action(async (point: string, path: string, options: { output: OutputFormat }) =>
      (await import('../commands/metadata/metadata-at.js')).metadataAtCommand(point, path, options),
    );
  program
    .command('why')
    .description('Print the metadata records that explain the state of a partition, broker, znode or config')
    .argument(
      '<subject>',
      'A partition (orders-3), broker:ID, znode:/PATH, or a config (topic:NAME/KEY, broker:ID/KEY)',
    )
    .addArgument(pathArgument())
    .addOption(outputOption())
    .action(async (subject: string, path: string, options: { output: OutputFormat }) =>
      (await import('../commands/metadata/why.js')).whyCommand(subject, path, options),
    );
}

/**
 * The path of the metadata log. Defaults to the first controller of a `milena dev` cluster in the working directory.
 */
function pathArgument(): Argument {
  return new Argument(
    '[path]',
    'A log directory, its __cluster_metadata-0 directory, or one segment or snapshot file',
  ).default(devNodeDirectory(DEV_DATA, 'controller', devKind('controller').firstId));
}
