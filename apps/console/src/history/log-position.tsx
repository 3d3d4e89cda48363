import type { ReactNode } from 'react';
import { describeError } from '../api/describe-error';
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
  return (
    <div className="row">
      <span role="status">
        {before !== '' && <Badge>Paused</Badge>}
        {before === '' && current !== undefined && streamError === undefined && <Badge tone="success">Live</Badge>}
        {streamError !== undefined && <Badge tone="warning">Interrupted: {describeError(streamError).title}</Badge>}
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
