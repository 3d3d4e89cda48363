import { useState, type ReactNode } from 'react';
import { LogPosition } from '../../history/log-position';
import { Timeline, TimelineEntry } from '../../history/timeline';
import { useMetadataRecords } from '../../history/use-metadata-records';
import { Select } from '../../ui/fields';
import { Badge, Empty } from '../../ui/notices';
import { Card } from '../../ui/page';
import { QueryView } from '../../ui/query-view';
import { useUrlState } from '../../ui/use-url-state';
import { CAUSE_TYPES, EVENT_TYPES, quorumEvents, type QuorumEvent } from './quorum-events';

const PAGE_SIZE = 500;
const FILTERS = { all: 'All events', elections: 'Elections', fencings: 'Fencings', isr: 'ISR changes' };
const TONES = {
  Election: 'info',
  Fenced: 'danger',
  Unfenced: 'success',
  Shutdown: 'warning',
  'ISR change': 'neutral',
} as const;

/** The elections, fencings and ISR changes in the metadata log, as they happen. */
export function QuorumTimeline(): ReactNode {
  const [wanted, setFilter] = useUrlState('events', 'all');
  const filter = Object.hasOwn(FILTERS, wanted) ? (wanted as keyof typeof FILTERS) : 'all';
  const position = useUrlState('before');
  const [before, setBefore] = position;
  // The fencing of one broker can change the ISRs of more partitions than a page holds.
  const pinnedTypes = filter === 'all' ? CAUSE_TYPES : [];
  const log = useMetadataRecords({
    types: EVENT_TYPES[filter],
    pinnedTypes,
    resource: '',
    pageSize: PAGE_SIZE,
    before,
  });
  const events = quorumEvents(log.records);
  const causes = quorumEvents(log.pinned);
  const select = (next: string): void => {
    setBefore('');
    setFilter(next);
  };
  const actions = (
    <>
      <LogPosition log={log} before={position} />
      <Select label="Events" isLabelHidden options={FILTERS} value={filter} onChange={select} />
    </>
  );
  return (
    <Card title="Timeline" description="Elections, fencings and ISR changes, newest first." actions={actions}>
      <QueryView query={log.query}>
        {() =>
          events.length + causes.length === 0 ? (
            <Empty>
              {log.older === undefined ? 'The retained metadata log has' : 'This part of the metadata log has'} no such
              event.
            </Empty>
          ) : (
            <Timeline label="Events">
              {events.map((event, index) => (
                <Entry
                  key={event.record.offset}
                  {...event}
                  mayBeCut={(index === 0 && before !== '') || (index === events.length - 1 && log.older !== undefined)}
                />
              ))}
              {causes.length > 0 && (
                <li className="quorum-omitted muted">Earlier ISR changes are omitted. “Older” shows them.</li>
              )}
              {causes.map((event) => (
                <Entry key={event.record.offset} {...event} mayBeCut={false} />
              ))}
            </Timeline>
          )
        }
      </QueryView>
    </Card>
  );
}

/** With `mayBeCut`, the event is at an edge of the page, so the next page may have more of its records. */
function Entry({ kind, record, records, mayBeCut }: QuorumEvent & { readonly mayBeCut: boolean }): ReactNode {
  const [isOpen, setOpen] = useState(false);
  return (
    <TimelineEntry record={record} tone={TONES[kind]}>
      <Badge tone={TONES[kind]}>{kind}</Badge>
      {records.length === 1 ? (
        record.summary
      ) : (
        <details className="quorum-batch" onToggle={(event) => setOpen(event.currentTarget.open)}>
          <summary>
            The ISR of {mayBeCut && 'at least '}
            {records.length} partitions changed.
          </summary>
          {isOpen && records.map(({ offset, summary }) => <p key={offset}>{summary}</p>)}
        </details>
      )}
      {kind === 'Election' && <span className="muted"> Epoch {record.epoch}.</span>}
    </TimelineEntry>
  );
}
