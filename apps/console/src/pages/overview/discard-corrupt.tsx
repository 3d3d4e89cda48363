import { callUnaryMethod, useTransport } from '@connectrpc/connect-query';
import { TopicService } from '@milena/proto/admin/topic';
import type { DiscardedRange } from '@milena/proto/admin/verification';
import { useMutation } from '@tanstack/react-query';
import { useState, type ReactNode } from 'react';
import { useLocalPages } from '../../api/use-local-pages';
import { useMay } from '../../caller/caller';
import { topicOf } from '../../cluster/topic-of';
import { formatBytes } from '../../format/numbers';
import { ActionButton, ActionForm } from '../../ui/action';
import { Button } from '../../ui/button';
import { DataTable, type Column } from '../../ui/data-table';
import { Select } from '../../ui/fields';
import { ErrorNotice, Notice } from '../../ui/notices';

const { discardCorruptRecords } = TopicService.method;

interface DiscardCorruptProps {
  /** Resource names of the partitions whose repair has failed, e.g. `topics/orders/partitions/0`. */
  readonly partitions: readonly string[];
}

/** Opens the dialog that gives up the corrupt records of one partition. */
export function DiscardCorruptButton({ partitions }: DiscardCorruptProps): ReactNode {
  const may = useMay();
  const allowed = partitions.filter((name) => may('DELETE', 'TOPIC', topicOf(name)));
  return (
    <ActionButton label="Discard corrupt records" isWide isAllowed={may('ALTER', 'CLUSTER') && allowed.length > 0}>
      <DiscardCorruptForm partitions={allowed} />
    </ActionButton>
  );
}

/** Discards records only after a preview of the selected partition has shown what would be lost. */
function DiscardCorruptForm({ partitions }: DiscardCorruptProps): ReactNode {
  const transport = useTransport();
  const [selected, setSelected] = useState(partitions[0] ?? '');
  const preview = useMutation({
    mutationFn: (name: string) => callUnaryMethod(transport, discardCorruptRecords, { name, validateOnly: true }),
  });
  const current = preview.variables === selected ? preview : undefined;
  // The selected partition leaves the finding if a repair succeeds while the dialog is open.
  const options = Object.fromEntries([...partitions, selected].map((name) => [name, partitionLabel(name)]));
  return (
    <ActionForm
      method={discardCorruptRecords}
      request={() => ({ name: selected })}
      submitLabel="Discard records"
      confirmName={partitionLabel(selected)}
      isDisabled={current?.data === undefined || current.data.ranges.length === 0}
    >
      <Notice tone="warning">
        The corrupt records of which no replica has an intact copy are lost. This cannot be undone. If you have a
        backup, restore the segment instead.
      </Notice>
      <Select label="Partition" options={options} value={selected} onChange={setSelected} />
      <div className="row">
        <Button isPending={current?.isPending ?? false} onPress={() => preview.mutate(selected)}>
          Preview
        </Button>
        <span className="muted">Discarding needs a preview, which changes nothing.</span>
      </div>
      <ErrorNotice error={current?.error} />
      {current?.data && <CorruptRanges ranges={current.data.ranges} />}
      {current?.data !== undefined && current.data.abortedTransactions.length > 0 && (
        <Notice tone="warning">
          The transactions that start at these offsets are aborted, unless their markers can be restored:{' '}
          {current.data.abortedTransactions.map(({ startOffset }) => startOffset).join(', ')}.
        </Notice>
      )}
    </ActionForm>
  );
}

const COLUMNS: readonly Column<DiscardedRange>[] = [
  { title: 'Broker', kind: 'number', cell: ({ brokerId }) => brokerId },
  { title: 'Corrupt offsets', cell: offsetsText },
  { title: 'Lost offsets', kind: 'text', cell: ({ lost }) => lost.map(offsetsText).join(', ') || 'None' },
  { title: 'Size', kind: 'number', cell: ({ corruptBytes }) => formatBytes(corruptBytes) },
  { title: 'Reason', kind: 'text', cell: ({ reason }) => reason },
];

function CorruptRanges({ ranges }: { readonly ranges: readonly DiscardedRange[] }): ReactNode {
  return (
    <DataTable
      label="Preview"
      columns={COLUMNS}
      rowKey={({ brokerId, startOffset, endOffset }) => `${brokerId} ${startOffset} ${endOffset}`}
      empty="No broker knows of corruption in this partition."
      {...useLocalPages(ranges)}
    />
  );
}

function partitionLabel(name: string): string {
  const [, topic, , index] = name.split('/');
  return `${topic}-${index}`;
}

function offsetsText({ startOffset = 0n, endOffset = 0n }: Pick<DiscardedRange, 'startOffset' | 'endOffset'>): string {
  return endOffset > startOffset ? `${startOffset} to ${endOffset - 1n}` : 'None';
}
