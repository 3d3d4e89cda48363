import { durationFromMs } from '@bufbuild/protobuf/wkt';
import type { GatewayOptions } from '@milena/cli-runtime';
import { allPages, printMessage, printMessages, withGateway } from '@milena/cli-runtime/gateway';
import { TransactionSchema, TransactionService, TransactionStateSchema } from '@milena/proto/admin/transaction';
import { timeCell } from '../time-cell';
import { warnOfUnreachable } from '../warn-of-unreachable';

interface ListOptions extends GatewayOptions {
  readonly state?: readonly string[];
  readonly producerId?: number;
  readonly minDurationMs?: number;
}

/** The name of each state in options and tables, such as `prepare-commit`. */
const STATE_NAMES = new Map(
  TransactionStateSchema.values.map(({ number, localName }) => [number, localName.toLowerCase().replace('_', '-')]),
);

/** `milena transaction list`. */
export async function listTransactions({
  state = [],
  producerId,
  minDurationMs,
  ...options
}: ListOptions): Promise<void> {
  const filters = {
    states: [...STATE_NAMES].filter(([, name]) => state.includes(name)).map(([number]) => number),
    producerIds: producerId === undefined ? [] : [BigInt(producerId)],
    ...(minDurationMs !== undefined && { minDuration: durationFromMs(minDurationMs) }),
  };
  const pages = await withGateway(options, (gateway) =>
    allPages((page) => gateway.client(TransactionService).listTransactions({ ...filters, ...page })),
  );
  await printMessages(
    options.output,
    TransactionSchema,
    pages.flatMap(({ transactions }) => transactions),
    [
      { heading: 'TRANSACTIONAL-ID', cell: (each) => each.transactionalId },
      { heading: 'STATE', cell: (each) => STATE_NAMES.get(each.state) ?? '-' },
      { heading: 'PRODUCER-ID', cell: (each) => `${each.producerId}` },
      { heading: 'STARTED', cell: (each) => timeCell(each.startTime) },
      { heading: 'COORDINATOR', cell: (each) => each.coordinatorId },
    ],
  );
  warnOfUnreachable(pages);
}

/** `milena transaction describe`. */
export async function describeTransaction(id: string, options: GatewayOptions): Promise<void> {
  const { transaction } = await withGateway(options, (gateway) =>
    gateway.client(TransactionService).getTransaction({ name: `transactions/${id}` }),
  );
  if (transaction !== undefined) await printMessage(options.output, TransactionSchema, transaction);
}
