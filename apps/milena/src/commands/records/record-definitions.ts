import {
  addConnectionOptions,
  type MilenaCommand,
  nonNegativeInteger,
  outputOption,
  repeated,
  repeatedIntegers,
  resourceId,
  resourceIds,
} from '@milena/cli-runtime';
import { Option } from 'commander';
import type { ConsumeOptions } from './consume';
import type { ProduceOptions } from './produce';

/** `milena produce` and `milena consume`. */
export function addRecords(program: MilenaCommand): void {
  addConnectionOptions(program.command('produce'))
    .description('Produce one record per line of standard input')
    .example('Produce one record', 'echo hello | milena produce orders')
    .example('Produce a record with a key and a header', "echo 'alice:paid' | milena produce orders -k : -H source:cli")
    .argument('<topic>', 'Topic name', resourceId('topics'))
    .option('-k, --key-separator <text>', 'Split each line into key and value at the first occurrence of this text')
    .option('-H, --header <name:value>', 'Add a header to every record; repeatable', repeated, [])
    .option(
      '-p, --partition <n>',
      'Target partition (default: by key hash, or round-robin per batch without a key)',
      nonNegativeInteger,
    )
    .addOption(new Option('--acks <n>', 'Required acknowledgments').choices(['0', '1', 'all']).default('all'))
    .addOption(
      new Option('-z, --compression <codec>', 'Compression codec')
        .choices(['none', 'gzip', 'snappy', 'lz4', 'zstd'])
        .default('none'),
    )
    .addOption(outputOption())
    .action(async (topic: string, options: ProduceOptions) =>
      (await import('./produce.js')).produceLines(topic, options, process.stdin),
    );
  addConnectionOptions(program.command('consume'))
    .description('Consume records and print them to standard output')
    .example('Print the last 10 records of each partition and exit', 'milena consume orders --offset -10 --exit')
    .example('Print the records since a time', 'milena consume orders --offset 2026-01-31T12:00:00Z')
    .example(
      'Consume in a group, printing partition, offset and value',
      "milena consume orders -g billing -f '%p %o %v\\n'",
    )
    .argument('<topic...>', 'Topic names', resourceIds('topics'))
    .option(
      '-o, --offset <position>',
      'Start position: start, end, N (offset N), -N (the last N records), +N (N offsets after the start) or an ISO 8601 time',
      'start',
    )
    .option('-p, --partition <n>', 'Partition to read (default: all partitions); repeatable', repeatedIntegers, [])
    .option(
      '-g, --group <group>',
      'Join this consumer group and commit the offsets of printed records',
      resourceId('groups'),
    )
    .option('-n, --count <n>', 'Exit after this many records', nonNegativeInteger)
    .option(
      '-f, --format <format>',
      'json, ndjson, or a template with %t topic, %p partition, %o offset, %k key, %v value, %T timestamp, %h headers',
      '%v\\n',
    )
    .option('-e, --exit', 'Exit at the current end of the partitions', false)
    .option('--timeout <ms>', 'Fail with exit code 124 after this time', nonNegativeInteger)
    .action(async (topics: string[], options: ConsumeOptions) =>
      (await import('./consume.js')).consumeRecords(topics, options),
    );
}
