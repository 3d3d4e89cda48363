import { durationFromMs } from '@bufbuild/protobuf/wkt';
import { CommandFailure, type GatewayOptions } from '@milena/cli-runtime';
import { allPages, printMessages, withGateway } from '@milena/cli-runtime/gateway';
import type { TopicPartition } from '@milena/model';
import {
  TransactionService,
  HangingTransactionSchema,
  ProducerSchema,
  type HangingTransaction,
} from '@milena/proto/admin/transaction';
import { timeCell } from '../time-cell';

const partitionName = ({ topic, partition }: TopicPartition): string => `topics/${topic}/partitions/${partition}`;

/** `milena transaction producers`. */
export async function listProducers(partition: TopicPartition, options: GatewayOptions): Promise<void> {
  const parent = partitionName(partition);
  const pages = await withGateway(options, (gateway) =>
    allPages((page) => gateway.client(TransactionService).listProducers({ parent, ...page })),
  );
  await printMessages(
    options.output,
    ProducerSchema,
    pages.flatMap(({ producers }) => producers),
    [
      { heading: 'PRODUCER-ID', cell: (each) => `${each.producerId}` },
      { heading: 'EPOCH', cell: (each) => each.producerEpoch },
      { heading: 'LAST-SEQUENCE', cell: (each) => each.lastSequence },
      { heading: 'LAST-TIME', cell: (each) => timeCell(each.lastTime) },
      { heading: 'START-OFFSET', cell: (each) => `${each.transactionStartOffset ?? '-'}` },
    ],
  );
}

/** `milena transaction find-hanging`. Fails after printing if some partitions or transactions were not examined. */
export async function findHanging(
  topic: string | undefined,
  { minIdleMs, ...options }: GatewayOptions & { readonly minIdleMs?: number },
): Promise<void> {
  const request = {
    parent: `topics/${topic ?? '-'}`,
    ...(minIdleMs !== undefined && { minIdleDuration: durationFromMs(minIdleMs) }),
  };
  const { transactions, truncated, unreachable } = await withGateway(options, (gateway) =>
    gateway.client(TransactionService).findHangingTransactions(request),
  );
  await printHanging(options, transactions);
  if (unreachable.length > 0)
    throw new CommandFailure(1, `the search is incomplete; unavailable: ${unreachable.join(', ')}`);
  if (truncated)
    throw new CommandFailure(1, 'only the oldest open transactions were examined; name a topic or raise --min-idle-ms');
}

/** `milena transaction abort`. Prints the transaction that was aborted or, with `--dry-run`, would be. */
export async function abortHanging(
  partition: TopicPartition,
  {
    startOffset,
    dryRun = false,
    ...options
  }: GatewayOptions & { readonly startOffset: number; readonly dryRun?: boolean },
): Promise<void> {
  const request = { name: partitionName(partition), transactionStartOffset: BigInt(startOffset), validateOnly: dryRun };
  const { transaction } = await withGateway(options, (gateway) =>
    gateway.client(TransactionService).abortHangingTransaction(request),
  );
  await printHanging(options, transaction === undefined ? [] : [transaction]);
  if (options.output === 'table')
    process.stdout.write(
      dryRun ? 'The transaction is hanging; nothing was changed.\n' : 'The transaction is aborted.\n',
    );
}

function printHanging({ output }: GatewayOptions, transactions: readonly HangingTransaction[]): Promise<void> {
  return printMessages(output, HangingTransactionSchema, transactions, [
    { heading: 'TOPIC', cell: ({ partition }) => partition.split('/')[1] ?? '' },
    { heading: 'PARTITION', cell: ({ partition }) => partition.split('/')[3] ?? '' },
    { heading: 'START-OFFSET', cell: ({ producer }) => `${producer?.transactionStartOffset}` },
    { heading: 'PRODUCER-ID', cell: ({ producer }) => `${producer?.producerId}` },
    { heading: 'LAST-TIME', cell: ({ producer }) => timeCell(producer?.lastTime) },
    { heading: 'TRANSACTIONAL-ID', cell: ({ transactionalId }) => transactionalId || '-' },
  ]);
}
