import type { ReactNode } from 'react';
import { describeError } from '../api/describe-error';
import { useOutage } from '../api/use-outage';
import type { MetadataRecords } from './use-metadata-records';
import { Button } from '../ui/button';
import { Badge } from '../ui/notices';

interface LogPositionProps {
  readonly log: MetadataRecords;
  /** The `before` of `useMetadataRecords`, and its setter. */
  readonly before: readonly [string, (before: string) => void];
}

/** Shows whether a view follows the metadata log, with the buttons that pause it and go to older records. */
export function LogPosition({ log, before: [before, setBefore] }: LogPositionProps): ReactNode {
  const { current, older, streamError } = log;
  // A gateway that is cut off from the controllers keeps its streams open.
  const isInterrupted = useOutage() !== undefined || streamError !== undefined;
  return (
    <div className="row">
      <span role="status">
        {before !== '' && <Badge>Paused</Badge>}
        {before === '' && current !== undefined && !isInterrupted && <Badge tone="success">Live</Badge>}
        {before === '' && isInterrupted && (
          <Badge tone="warning">Interrupted{streamError && `: ${describeError(streamError).title}`}</Badge>
        )}
      </span>
      <Button onPress={() => setBefore(before === '' ? (current ?? '') : '')}>
        {before === '' ? 'Pause' : 'Resume'}
      </Button>
      <Button isDisabled={older === undefined} onPress={() => setBefore(older ?? '')}>
        Older
      </Button>
    </div>
  );
}
