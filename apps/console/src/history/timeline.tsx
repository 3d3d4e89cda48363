import type { MetadataLogRecord } from '@milena/proto/admin/metadata';
import type { ReactNode } from 'react';
import { Link } from 'wouter';
import { formatTime } from '../format/time';
import type { Tone } from '../ui/notices';
import { TraceLink } from './trace-link';
import './timeline.css';

/** A vertical list of `TimelineEntry`. */
export function Timeline({ label, children }: { readonly label: string; readonly children: ReactNode }): ReactNode {
  return (
    <ol className="timeline" aria-label={label}>
      {children}
    </ol>
  );
}

interface TimelineEntryProps {
  readonly record: MetadataLogRecord;
  readonly tone: Tone;
  /** What happened. */
  readonly children: ReactNode;
}

/** A metadata record with its time, a link to its trace and a link to the cluster's state at its offset. */
export function TimelineEntry({ record: { time, offset, traceId }, tone, children }: TimelineEntryProps): ReactNode {
  return (
    <li>
      <span className="timeline-time muted">{formatTime(time, 'ms')}</span>
      <span className={`timeline-dot tone-${tone}`} />
      <div className="timeline-event">{children}</div>
      <span className="timeline-links">
        <TraceLink traceId={traceId} />
        <Link href={`/metadata/state?at=${offset}`}>State at {`${offset}`}</Link>
      </span>
    </li>
  );
}
