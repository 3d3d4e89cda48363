import { adminCommand, commandGroup, nonNegativeInteger, pointInTime, repeatedIntegers } from '@milena/cli-runtime';
import { Option, type Command } from 'commander';
import type { DeleteRecordsOptions } from './delete-records';
import type { SearchOptions } from './search-records';

/** `milena topic search` and `milena topic delete-records`. */
export function addRecordCommands(program: Command): void {
  const topic = commandGroup(program, 'topic');
  adminCommand(topic, {
    name: 'search',
    description: 'Find the records of a topic that contain a text',
    methods: ['RecordService/SearchRecords'],
    examples: [
      ['Find a text in keys, values and headers', 'milena topic search orders customer-17'],
      [
        'Search the keys of recent records',
        "milena topic search orders --key '^eu-' --regex --since 2026-01-31T12:00Z",
      ],
    ],
  })
    .argument('<topic>', 'Topic name')
    .argument('[text]', 'Text to find in the key, the value or a header')
    .option('--key <text>', 'Text to find in the key')
    .option('--value <text>', 'Text to find in the value')
    .option('--header <text>', 'Text to find in a header, in the form name=value')
    .option('--regex', 'Treat the texts as RE2 regular expressions', false)
    .option('-p, --partition <n>', 'Partition to search (default: all partitions); repeatable', repeatedIntegers, [])
    .option('--since <time>', 'Start at this ISO 8601 time instead of the oldest record', pointInTime)
    .addOption(
      new Option('--newest <n>', 'Search only the last N offsets of each partition')
        .argParser(nonNegativeInteger)
        .conflicts('since'),
    )
    .option('--uncommitted', 'Also search the records of open and aborted transactions', false)
    .option('-n, --count <n>', 'Stop after this many matches', nonNegativeInteger, 100)
    .action(async (name: string, text: string | undefined, options: SearchOptions) =>
      (await import('./search-records.js')).searchRecords(name, text, options),
    );
  adminCommand(topic, {
    name: 'delete-records',
    description: 'Delete the oldest records of a topic; this cannot be undone',
    methods: ['RecordService/DeleteRecords'],
    examples: [
      ['Show what would be deleted', 'milena topic delete-records orders --before-time 2026-01-31T12:00Z --dry-run'],
      ['Delete the start of one partition', 'milena topic delete-records orders --partition 0 --before-offset 1000'],
    ],
  })
    .argument('<topic>', 'Topic name')
    .option('-p, --partition <n>', 'Partition (default: all partitions); repeatable', repeatedIntegers, [])
    .option('--before-offset <offset>', 'Delete the records before this offset; needs --partition', nonNegativeInteger)
    .option('--before-time <time>', 'Delete the records before this ISO 8601 time', pointInTime)
    .option('--all', 'Delete all records', false)
    .option('--dry-run', 'Show the new log start offsets without deleting anything', false)
    .action(async (name: string, options: DeleteRecordsOptions) =>
      (await import('./delete-records.js')).deleteRecords(name, options),
    );
}
