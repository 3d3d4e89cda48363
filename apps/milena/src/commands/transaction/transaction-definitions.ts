import {
  adminCommand,
  type GatewayOptions,
  type MilenaCommand,
  nonNegativeInteger,
  partitionIndex,
  resourceId,
} from '@milena/cli-runtime';
import { Option } from 'commander';

const STATES = ['empty', 'ongoing', 'prepare-commit', 'prepare-abort', 'complete-commit', 'complete-abort'];

const commands = () => import('./transaction-commands.js');
const producerCommands = () => import('./producer-commands.js');

/** `milena transaction`. */
export function addTransaction(program: MilenaCommand): void {
  const transaction = program.command('transaction').description('Describe transactions, and abort hanging ones');
  adminCommand(transaction, 'list', 'List transactional ids and the state of their last transaction')
    .example('List transactions open for a minute', 'milena transaction list --state ongoing --min-duration-ms 60000')
    .addOption(new Option('--state <state...>', 'Only these states').choices(STATES))
    .option('--producer-id <id>', 'Only the transactional id of this producer', nonNegativeInteger)
    .option('--min-duration-ms <ms>', 'Omit transactions that started more recently', nonNegativeInteger)
    .action(async (options) => (await commands()).listTransactions(options));
  adminCommand(transaction, 'describe', 'Show a transactional id with the partitions of its transaction')
    .example('Describe one transactional id', 'milena transaction describe checkout-1')
    .argument('<transactional-id>', "The producer's transactional.id", resourceId('transactions'))
    .action(async (id: string, options: GatewayOptions) => (await commands()).describeTransaction(id, options));
  addProducerCommands(transaction);
}

function addProducerCommands(transaction: MilenaCommand): void {
  adminCommand(transaction, 'producers', 'List the idempotent and transactional producers of a partition')
    .example('List the producers of partition 0', 'milena transaction producers orders 0')
    .argument('<topic>', 'Topic name', resourceId('topics'))
    .argument('<partition>', 'Partition index', partitionIndex)
    .action(async (topic: string, partition: number, options: GatewayOptions) =>
      (await producerCommands()).listProducers({ topic, partition }, options),
    );
  adminCommand(transaction, 'find-hanging', 'Find open transactions that their coordinator will never end')
    .example('Search all topics', 'milena transaction find-hanging')
    .argument('[topic]', 'Topic name (default: all topics)', resourceId('topics'))
    .option(
      '--min-idle-ms <ms>',
      "Minimum age of a transaction's last record (default: the broker's transaction.max.timeout.ms)",
      nonNegativeInteger,
    )
    .action(async (topic: string | undefined, options) => (await producerCommands()).findHanging(topic, options));
  adminCommand(
    transaction,
    'abort',
    'Abort a hanging transaction in one partition; a transaction that is not hanging is left open',
  )
    .example('Abort a transaction that find-hanging shows', 'milena transaction abort ledger 0 --start-offset 550')
    .argument('<topic>', 'Topic name', resourceId('topics'))
    .argument('<partition>', 'Partition index', partitionIndex)
    .requiredOption('--start-offset <offset>', "Offset of the transaction's first record", nonNegativeInteger)
    .option('--dry-run', 'Only check that the transaction is hanging')
    .action(async (topic: string, partition: number, options) =>
      (await producerCommands()).abortHanging({ topic, partition }, options),
    );
}
