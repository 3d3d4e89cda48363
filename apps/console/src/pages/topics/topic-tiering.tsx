import type { PartitionTiering } from '@milena/proto/admin/tiered_storage';
import { TopicService, type Partition, type Topic } from '@milena/proto/admin/topic';
import type { ReactNode } from 'react';
import { Link } from 'wouter';
import { usePagedList } from '../../api/use-paged-list';
import { formatBytes, UNKNOWN } from '../../format/numbers';
import { formatPartitions } from '../../format/partitions';
import { formatTime } from '../../format/time';
import { DataTable, type Column } from '../../ui/data-table';
import { Badge, Empty, Notice, UnreachableNotice } from '../../ui/notices';
import { Prose } from '../../ui/prose';
import { QueryView } from '../../ui/query-view';

/** Where the records of each partition of a tiered topic are, and why they stay on the leader's disk. */
export function TopicTiering({ topic }: { readonly topic: Topic }): ReactNode {
  const { query, paging } = usePagedList(TopicService.method.listPartitions, { parent: topic.name, includeLogs: true });
  if (!topic.tiered)
    return (
      <Empty>
        The topic is not tiered. Set <code>remote.storage.enable</code> in its{' '}
        <Link href={`/${topic.name}/configs`}>configs</Link>.
      </Empty>
    );
  return (
    <QueryView query={query}>
      {({ partitions, unreachable }) => (
        <>
          <UnreachableNotice names={unreachable} />
          <Reasons partitions={partitions} />
          <DataTable
            label="Tiered partitions"
            columns={COLUMNS}
            rows={partitions}
            rowKey={({ partitionIndex }) => partitionIndex}
            empty="The topic has no partitions."
            paging={paging}
          />
          <p className="row muted tiering-legend">
            <span className="tiering-remote">Object store</span>
            <span className="tiering-local">Leader’s disk</span>
          </p>
        </>
      )}
    </QueryView>
  );
}

/** One notice for each reason on this page, the obstacles first, and one for failed reads. */
function Reasons({ partitions }: { readonly partitions: readonly Partition[] }): ReactNode {
  const explained = partitions.flatMap(({ partitionIndex: index = 0, tiering }) =>
    tiering === undefined ? [] : [{ index, tiering }],
  );
  const firsts = explained.filter(
    ({ tiering }, at) => explained.findIndex((each) => each.tiering.explanation === tiering.explanation) === at,
  );
  const titleOf = (matches: (tiering: PartitionTiering) => boolean): string => {
    const indexes = explained.filter(({ tiering }) => matches(tiering)).map(({ index }) => index);
    return `${indexes.length === 1 ? 'Partition' : 'Partitions'} ${formatPartitions(indexes)}`;
  };
  const readError = explained.find(({ tiering }) => tiering.readErrorMessage !== '')?.tiering.readErrorMessage;
  return (
    <>
      {readError !== undefined && (
        <Notice tone="danger" title={titleOf(({ readErrorMessage }) => readErrorMessage !== '')}>
          A read from the object store failed: {readError}
        </Notice>
      )}
      {firsts
        .sort((left, right) => Number(right.tiering.blocked) - Number(left.tiering.blocked))
        .map(({ tiering: { explanation, action, blocked, uploadErrorMessage } }) => (
          <Notice
            key={explanation}
            tone={blocked ? 'warning' : 'neutral'}
            title={titleOf((each) => each.explanation === explanation)}
          >
            <Prose text={`${explanation} ${action}`} />
            {uploadErrorMessage !== '' && <p className="tiering-error">Last error: {uploadErrorMessage}</p>}
          </Notice>
        ))}
    </>
  );
}

/** The first and the last offset of [start, end). */
const rangeText = (start: bigint | undefined, end: bigint | undefined): string =>
  start === undefined || end === undefined || start >= end ? UNKNOWN : `${start}–${end - 1n}`;

/** Two bars on the axis from the log start offset to the log end offset. The columns beside it have the numbers. */
function OffsetBars({ log, tiering }: Partition): ReactNode {
  const { logStartOffset: first = 0n, logEndOffset: last = 0n } = log ?? {};
  if (last <= first || tiering === undefined) return null;
  const percent = (offset: bigint): number =>
    Math.max(0, Math.min(100, (100 * Number(offset - first)) / Number(last - first)));
  const bar = (className: string, start: bigint | undefined, end: bigint | undefined): ReactNode => (
    <span>
      {start !== undefined && end !== undefined && start < end && (
        <span
          className={className}
          style={{ marginLeft: `${percent(start)}%`, width: `${percent(end) - percent(start)}%` }}
        />
      )}
    </span>
  );
  return (
    <span className="tiering-bars" aria-hidden>
      {bar('tiering-remote', tiering.remoteStartOffset, tiering.remoteEndOffset)}
      {bar('tiering-local', tiering.localStartOffset, last)}
    </span>
  );
}

function uploadBadge({ tiering }: Partition): ReactNode {
  if (tiering === undefined) return <Badge>unknown</Badge>;
  if (tiering.blocked) return <Badge tone="warning">blocked</Badge>;
  return tiering.uploadLagSegmentCount > 0 ? (
    <Badge tone="info">pending</Badge>
  ) : (
    <Badge tone="success">up to date</Badge>
  );
}

const size = (title: string, bytesOf: (partition: Partition) => bigint | undefined): Column<Partition> => ({
  title,
  kind: 'number',
  cell: (partition) => formatBytes(bytesOf(partition)),
});

const COLUMNS: readonly Column<Partition>[] = [
  { title: 'Partition', cell: ({ partitionIndex }) => partitionIndex },
  { title: 'Uploads', cell: uploadBadge },
  { title: 'Offsets', cell: OffsetBars },
  {
    title: 'Remote',
    kind: 'number',
    cell: ({ tiering }) => rangeText(tiering?.remoteStartOffset, tiering?.remoteEndOffset),
  },
  size('Remote size', ({ tiering }) => tiering?.remoteBytes),
  {
    title: 'Local',
    kind: 'number',
    cell: ({ tiering, log }) => rangeText(tiering?.localStartOffset, log?.logEndOffset),
  },
  size('Local size', ({ log }) => log?.sizeBytes),
  size('Upload lag', ({ tiering }) => tiering?.uploadLagBytes),
  { title: 'Last upload', cell: ({ tiering }) => formatTime(tiering?.lastUploadTime) },
];
