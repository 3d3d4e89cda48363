import { timestampDate } from '@bufbuild/protobuf/wkt';
import { MetadataService, type ListMetadataStateResponse } from '@milena/proto/admin/metadata';
import type { ReactNode } from 'react';
import { Link } from 'wouter';
import { usePagedList } from '../../api/use-paged-list';
import { formatAge, formatTime } from '../../format/time';
import { DataTable } from '../../ui/data-table';
import { Select } from '../../ui/fields';
import { Grpcurl } from '../../ui/grpcurl';
import { Loading, Notice } from '../../ui/notices';
import { useUrlState } from '../../ui/use-url-state';
import { AppliedField } from './applied-field';
import { HistoryView } from './history-view';
import { parsePoint, parseResource } from './parse-selection';
import { STATE_SECTIONS } from './state-sections';

const SECTION_LABELS = Object.fromEntries(Object.entries(STATE_SECTIONS).map(([key, { label }]) => [key, label]));

/** The cluster's metadata as it was at an offset or a time. */
export function StateView(): ReactNode {
  const [at, setAt] = useUrlState('at');
  const [show, setShow] = useUrlState('show', 'topics');
  const [resource, setResource] = useUrlState('resource');
  const { label, type, hasResource, columns } =
    (Object.hasOwn(STATE_SECTIONS, show) && STATE_SECTIONS[show]) || STATE_SECTIONS.topics;
  const point = parsePoint(at);
  const method = MetadataService.method.listMetadataState;
  const request = { ...(point && { point }), types: [type], resource: hasResource ? parseResource(resource) : '' };
  // The gateway replays the log for each call.
  const { query, paging } = usePagedList(method, request, { refetchInterval: false, enabled: point !== undefined });
  // A time in the URL has its zone, so that a link means the same moment to everyone.
  const applyPoint = (text: string): void => {
    const next = parsePoint(text.trim());
    setAt(next?.case === 'time' ? timestampDate(next.value).toISOString() : text.trim());
  };
  const table = (state: ListMetadataStateResponse): ReactNode => (
    <>
      <Moment state={state} wanted={point?.case === 'offset' ? point.value : undefined} />
      <DataTable
        label={label}
        columns={columns}
        rows={state.records}
        rowKey={(_record, index) => index}
        empty={`${label}: none that you may see ${request.resource === '' ? 'existed' : 'matched the resource'} at this point.`}
        paging={paging}
      />
      <Grpcurl method={method} request={() => request} />
    </>
  );
  return (
    <>
      <div className="toolbar">
        <AppliedField
          label="Offset or time"
          placeholder="Now, 1234 or 2026-12-28 14:03"
          value={point?.case === 'time' ? formatTime(point.value, 'ms') : at}
          onChange={applyPoint}
        />
        <Select label="Show" options={SECTION_LABELS} value={show} onChange={setShow} />
        {hasResource && (
          <AppliedField
            label="Resource"
            placeholder="A topic, brokers/1 or /znode/path"
            value={resource}
            onChange={setResource}
          />
        )}
      </div>
      {point === undefined ? (
        <Notice tone="warning">Enter an offset, or a time such as 2026-12-28 14:03:59.</Notice>
      ) : (
        // The previous rows belong to another point in time, or to other columns.
        <HistoryView query={query}>
          {(state) => (query.isPlaceholderData && paging.previous === undefined ? <Loading /> : table(state))}
        </HistoryView>
      )}
    </>
  );
}

interface MomentProps {
  readonly state: ListMetadataStateResponse;
  /** The requested offset, if the point is one. */
  readonly wanted: bigint | undefined;
}

function Moment({ state: { offset, epoch, time }, wanted }: MomentProps): ReactNode {
  if (offset === undefined) return <Notice>This point is before the first metadata record.</Notice>;
  return (
    <Notice title={`The cluster at offset ${offset}`}>
      {wanted !== undefined &&
        wanted < offset &&
        `Records ${wanted} to ${offset} were written together, so the state includes them all. `}
      The last change up to this point was written on {formatTime(time, 'ms')} ({formatAge(time)}), in controller epoch{' '}
      {epoch}. <Link href={`/metadata?before=${offset + 1n}`}>Show the records up to it</Link>
    </Notice>
  );
}
