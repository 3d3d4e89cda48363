import { adminCommand, commandGroup, partitionIndex, repeatedIntegers } from '@milena/cli-runtime';
import type { Command } from 'commander';
import type { DiscardCorruptOptions } from './discard-corrupt';
import type { VerifyOptions } from './verify-topic';

/** `milena topic verify` and `milena topic discard-corrupt`. */
export function addVerifyCommands(program: Command): void {
  adminCommand(commandGroup(program, 'topic'), {
    name: 'verify',
    description: 'Check all replicas for corruption and compare them; exit code 4 on a problem, 5 if incomplete',
    methods: ['TopicService/VerifyTopic'],
    examples: [
      ['Verify a topic', 'milena topic verify orders'],
      ['Verify one partition', 'milena topic verify orders --partition 3'],
    ],
  })
    .argument('<topic>', 'Topic name')
    .option('-p, --partition <n>', 'Partition to verify (default: all partitions); repeatable', repeatedIntegers, [])
    .action(async (name: string, options: VerifyOptions) =>
      (await import('./verify-topic.js')).verifyTopic(name, options),
    );
  adminCommand(commandGroup(program, 'topic'), {
    name: 'discard-corrupt',
    description: 'Give up the corrupt records of a partition that no replica has intact; this cannot be undone',
    methods: ['TopicService/DiscardCorruptRecords'],
    examples: [
      ['Show which offsets would be lost', 'milena topic discard-corrupt orders --partition 3 --dry-run'],
      ['Let a group coordinator load again', 'milena topic discard-corrupt __consumer_offsets --partition 12'],
    ],
  })
    .argument('<topic>', 'Topic name')
    .requiredOption('-p, --partition <n>', 'Partition', partitionIndex)
    .option('--dry-run', 'Show which offsets would be lost without changing anything', false)
    .action(async (name: string, options: DiscardCorruptOptions) =>
      (await import('./discard-corrupt.js')).discardCorrupt(name, options),
    );
}
