import type { ReactNode } from 'react';
import { formatZone } from '../format/time';
import { TextField } from './fields';

interface TimeFieldProps {
  /** A local time without a zone, as `formatLocalTime` returns it. */
  readonly value: string;
  readonly onChange: (value: string) => void;
}

/** A field for a time in the browser's zone. It shows the zone that applies at that time. */
export function TimeField(props: TimeFieldProps): ReactNode {
  const description = `In your time zone, ${formatZone(Date.parse(props.value))}.`;
  return <TextField label="Time" type="datetime-local" description={description} isRequired {...props} />;
}
