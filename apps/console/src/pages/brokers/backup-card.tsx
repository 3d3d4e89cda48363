import { durationMs, timestampMs } from '@bufbuild/protobuf/wkt';
import { useQuery } from '@connectrpc/connect-query';
import { BackupService, type Backup } from '@milena/proto/admin/backup';
import type { ReactNode } from 'react';
import { formatCount, UNKNOWN } from '../../format/numbers';
import { formatDuration } from '../../format/time';
import { Age } from '../../ui/age';
import { Facts } from '../../ui/facts';
import { Notice } from '../../ui/notices';
import { Card } from '../../ui/page';
import { Prose } from '../../ui/prose';
import { QueryView } from '../../ui/query-view';

/** The gateway queries the leaders of all partitions for each response. */
const REFRESH_MS = 15_000;
const NAMED_TOPICS_MAX = 10;

/** The newest recovery point, and what a restore would lose. */
export function BackupCard(): ReactNode {
  const query = useQuery(BackupService.method.getBackup, { includeTopics: true }, { refetchInterval: REFRESH_MS });
  return (
    <Card
      title="Backup"
      description="A recovery point has the metadata, the group offsets, and the records of tiered and compacted topics."
    >
      <QueryView query={query}>
        {({ backup }) =>
          backup && (
            <>
              {backup.overdue && (
                <Notice tone="warning" title="The recovery point is overdue">
                  <code>milena backup status</code> shows what a restore would lose of each topic.
                </Notice>
              )}
              {backup.problems.map((problem) => (
                <Notice key={problem} tone="warning">
                  <Prose text={problem} />
                </Notice>
              ))}
              <Facts
                items={{
                  'Newest recovery point':
                    backup.time === undefined ? 'None' : <Age timeMs={timestampMs(backup.time)} />,
                  'Oldest recovery point':
                    backup.oldestTime === undefined ? UNKNOWN : <Age timeMs={timestampMs(backup.oldestTime)} />,
                  Interval: backup.interval === undefined ? 'Disabled' : formatDuration(durationMs(backup.interval)),
                  Encrypted: backup.encrypted ? 'Yes' : 'No, so it omits users and sensitive configs',
                  ...topicFacts(backup),
                }}
              />
            </>
          )
        }
      </QueryView>
    </Card>
  );
}

/** Has no facts if the response has no topics, which is also the case while the object store is unavailable. */
function topicFacts({ topics, deletedTopics, hiddenTopicCount }: Backup): Record<string, string> {
  const unprotected = topics.filter(({ unprotectedReason }) => unprotectedReason !== '');
  const lost = topics.flatMap(({ lostOffsetCount }) => lostOffsetCount ?? []);
  return {
    ...(topics.length > 0 && {
      'Offsets that a restore would lose':
        lost.length < topics.length ? UNKNOWN : formatCount(lost.reduce((sum, count) => sum + count, 0n)),
      'Unprotected topics': namesText(unprotected),
    }),
    ...(deletedTopics.length > 0 && { 'Deleted topics that can be restored': namesText(deletedTopics) }),
    ...(hiddenTopicCount > 0 && { 'Topics that you may not describe': formatCount(hiddenTopicCount) }),
  };
}

function namesText(topics: readonly { readonly topic: string }[]): string {
  const names = topics.slice(0, NAMED_TOPICS_MAX).map(({ topic }) => topic.slice('topics/'.length));
  const more = topics.length - names.length;
  return more > 0 ? `${names.join(', ')} and ${formatCount(more)} more` : names.join(', ') || 'None';
}
