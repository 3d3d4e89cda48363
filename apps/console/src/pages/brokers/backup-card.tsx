import { durationMs, timestampMs } from '@bufbuild/protobuf/wkt';
import { useQuery } from '@connectrpc/connect-query';
import { BackupService } from '@milena/proto/admin/backup';
import type { ReactNode } from 'react';
import { UNKNOWN } from '../../format/numbers';
import { formatDuration } from '../../format/time';
import { Age } from '../../ui/age';
import { Facts } from '../../ui/facts';
import { Notice } from '../../ui/notices';
import { Card } from '../../ui/page';
import { Prose } from '../../ui/prose';
import { QueryView } from '../../ui/query-view';

/** How recent the backup in the object store is. */
export function BackupCard(): ReactNode {
  const query = useQuery(BackupService.method.getBackup, {});
  return (
    <Card
      title="Backup"
      description="The metadata, group offsets and schemas that a restore needs besides the records."
    >
      <QueryView query={query}>
        {({ backup }) =>
          backup && (
            <>
              {backup.problems.map((problem) => (
                <Notice key={problem} tone="warning">
                  <Prose text={problem} />
                </Notice>
              ))}
              <Facts
                items={{
                  'Complete as of': backup.time === undefined ? UNKNOWN : <Age timeMs={timestampMs(backup.time)} />,
                  Interval: backup.interval === undefined ? 'Disabled' : formatDuration(durationMs(backup.interval)),
                  Encrypted: backup.encrypted ? 'Yes' : 'No, so it omits users and sensitive configs',
                }}
              />
            </>
          )
        }
      </QueryView>
    </Card>
  );
}
