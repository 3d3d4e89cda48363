import {
  addConnectionOptions,
  type MilenaCommand,
  nonNegativeInteger,
  outputOption,
  repeated,
  repeatedIntegers,
  resourceId,
  resourceIds,
  timeoutOption,
} from '@milena/cli-runtime';
import { Option } from 'commander';
import type { ConsumeOptions } from './consume';
import type { ProduceOptions } from './produce';

const PARTS = ['key', 'value'];

/** `milena produce` and `milena consume`. */
export function addRecords(program: MilenaCommand): void {
  addProduce(program);
  addConsume(program);
}

function addProduce(program: MilenaCommand): void {
  const produce = addConnectionOptions(program.command('produce'))
    .description('Produce one record per line of standard input')
    .example('Produce one record', 'echo hello | milena produce orders')
    .example('Produce a record with a key and a header', "echo 'alice:paid' | milena produce orders -k : -H source:cli")
    .example(
      'Encode JSON with the schema of a subject',
      `echo '{"id":1}' | milena produce orders --value-subject orders-value`,
    )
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
  for (const part of PARTS) {
    const formats = new Option(
      `--${part}-format <format>`,
      `Encode ${part}s as integers, or with the subject <topic>-${part}`,
    );
    const subject = new Option(
      `--${part}-subject <subject>`,
      `Encode ${part}s from JSON with the schema of this subject`,
    );
    produce
      .addOption(formats.choices(['registry', 'int32', 'int64']))
      .addOption(subject.conflicts([`${part}Format`, `${part}Schema`]))
      .option(`--${part}-version <n>`, `Version of the ${part}'s subject (default: the latest)`, nonNegativeInteger);
    addSchemaFileOptions(produce, part, `Encode ${part}s from JSON, without a schema id,`);
  }
  addRegistryOptions(produce);
}

function addConsume(program: MilenaCommand): void {
  const consume = addConnectionOptions(program.command('consume'))
    .description('Consume records and print them to standard output, decoded by their schemas')
    .example('Print the last 10 records of each partition and exit', 'milena consume orders --offset -10 --exit')
    .example('Print the records since a time', 'milena consume orders --offset 2026-01-31T12:00:00Z')
    .example(
      'Consume in a group, printing partition, offset and value',
      "milena consume orders -g billing -f '%p %o %v\\n'",
    )
    .example('Decode values with a local schema', 'milena consume orders --value-schema order.proto')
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
    .option('-s, --search <text>', 'Print only records that contain this text in the decoded key or value, or a header')
    .addOption(
      new Option('--raw', 'Decode nothing: print keys and values as they are stored').conflicts(
        PARTS.flatMap((part) => [`${part}Format`, `${part}Schema`]),
      ),
    )
    .option('-e, --exit', 'Exit at the current end of the partitions', false)
    .addOption(timeoutOption('Fail with exit code 124 after this time, such as 30s'))
    .action(async (topics: string[], options: ConsumeOptions) =>
      (await import('./consume.js')).consumeRecords(topics, options),
    );
  for (const part of PARTS) {
    const formats = new Option(
      `--${part}-format <format>`,
      `How to decode ${part}s (default: detected in each record)`,
    );
    consume.addOption(formats.choices(['raw', 'registry', 'int32', 'int64']));
    addSchemaFileOptions(consume, part, `Decode ${part}s`);
  }
  addRegistryOptions(consume);
}

function addSchemaFileOptions(command: MilenaCommand, part: string, action: string): void {
  const file = new Option(`--${part}-schema <file>`, `${action} with this .avsc, .proto or .json file`);
  command
    .addOption(file.conflicts(`${part}Format`))
    .option(`--${part}-message <name>`, `Protobuf message of the ${part} (default: the first one)`);
}

function addRegistryOptions(command: MilenaCommand): void {
  command.option(
    '--schema-registry <url>',
    "URL of the schema registry (default: MILENA_SCHEMA_REGISTRY, the profile, the registry of the cluster's gateway)",
  );
}
