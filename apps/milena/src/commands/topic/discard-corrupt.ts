import { printable, type GatewayOptions } from '@milena/cli-runtime';
import { printMessages, withGateway } from '@milena/cli-runtime/gateway';
import { sizeText } from '@milena/model';
import { TopicService } from '@milena/proto/admin/topic';
import { DiscardedRangeSchema, type DiscardedRange } from '@milena/proto/admin/verification';

/** The brokers rewrite whole segments, one replica after another. */
const TIMEOUT_MS = 1_800_000;

export interface DiscardCorruptOptions extends GatewayOptions {
  readonly partition: number;
  readonly dryRun: boolean;
}

/** `milena topic discard-corrupt`. */
export async function discardCorrupt(topic: string, options: DiscardCorruptOptions): Promise<void> {
  const request = { name: `topics/${topic}/partitions/${options.partition}`, validateOnly: options.dryRun };
  const { ranges, abortedTransactions, transactionErrorMessage } = await withGateway(options, (gateway) =>
    gateway.client(TopicService).discardCorruptRecords(request, { timeoutMs: TIMEOUT_MS }),
  );
  await printMessages(options.output, DiscardedRangeSchema, ranges, [
    { heading: 'BROKER', cell: ({ brokerId }) => String(brokerId) },
    { heading: 'CORRUPT OFFSETS', cell: offsetsText },
    { heading: 'LOST OFFSETS', cell: ({ lost }) => lost.map(offsetsText).join(', ') || '-' },
    { heading: 'SIZE', cell: ({ corruptBytes }) => sizeText(corruptBytes) },
    { heading: 'REASON', cell: ({ reason }) => reason },
  ]);
  for (const { startOffset } of abortedTransactions) {
    const outcome = options.dryRun ? 'will be aborted unless its marker can be restored' : 'was aborted';
    process.stderr.write(`The transaction that starts at offset ${startOffset} has no marker, and ${outcome}.\n`);
  }
  if (transactionErrorMessage !== '') {
    process.stderr.write(
      `Failed to check for transactions without a marker: ${printable(transactionErrorMessage)}\n` +
        'Run `milena transaction find-hanging` after the discard.\n',
    );
  }
  if (ranges.length === 0) {
    process.stderr.write('No broker knows of corruption in this partition. `milena topic verify` searches for it.\n');
  } else if (options.dryRun) process.stderr.write('Dry run: no records were discarded.\n');
}

function offsetsText({ startOffset = 0n, endOffset = 0n }: Pick<DiscardedRange, 'startOffset' | 'endOffset'>): string {
  return endOffset > startOffset ? `${startOffset} to ${endOffset - 1n}` : '-';
}
