import type { ReactNode } from 'react';
import { formatLocalTime, formatZone } from '../../../format/time';

interface TimeInputProps {
  readonly label: string;
  /** An ISO 8601 time, or empty. */
  readonly initial: string;
  /** Receives the time in UTC, so that a URL with it means the same everywhere; empty while the input is incomplete. */
  readonly onChange: (time: string) => void;
}

/** An input for a time in the browser's time zone, which it shows. */
export function TimeInput({ label, initial, onChange }: TimeInputProps): ReactNode {
  const ms = Date.parse(initial);
  return (
    <div className="row">
      <input
        type="datetime-local"
        step={1}
        max="9999-12-31T00:00"
        aria-label={label}
        defaultValue={Number.isNaN(ms) ? '' : formatLocalTime(ms)}
        onChange={({ target }) => onChange(target.value && new Date(target.value).toISOString())}
      />
      <span className="muted">{formatZone(ms)}</span>
    </div>
  );
}
