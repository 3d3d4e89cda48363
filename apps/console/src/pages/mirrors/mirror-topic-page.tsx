import { useQuery } from '@connectrpc/connect-query';
import {
  MirrorPartition_Stop_Reason as Reason,
  MirrorService,
  MirrorTopic_State as State,
  type MirrorPartition,
  type MirrorTopic,
} from '@milena/proto/admin/mirror';
import type { ReactNode } from 'react';
import { Link } from 'wouter';
import { usePagedList } from '../../api/use-paged-list';
import { BrokerLink } from '../../cluster/links';
import { formatCount, UNKNOWN } from '../../format/numbers';
import type { Column } from '../../ui/data-table';
import { Stats } from '../../ui/facts';
import { ListTable } from '../../ui/list-table';
import { Badge, Notice } from '../../ui/notices';
import { Page } from '../../ui/page';
import { Prose } from '../../ui/prose';
import { QueryView } from '../../ui/query-view';
import { MirrorActions, type MirrorAction } from './mirror-actions';
import { formatLagTime, lossesOf, TopicBadges } from './mirror-cells';

const ACTIONS: ReadonlyMap<State, readonly MirrorAction[]> = new Map([
  [State.MIRRORING, ['pause', 'promote', 'failover']],
  [State.PAUSED, ['resume', 'promote', 'failover']],
  [State.PROMOTING, ['resume', 'failover']],
  [State.FAILED, ['failover']],
]);

const COLUMNS: readonly Column<MirrorPartition>[] = [
  { title: 'Partition', kind: 'number', cell: ({ partitionIndex }) => partitionIndex },
  {
    title: 'Leader',
    kind: 'number',
    cell: ({ leaderId }) => (leaderId === undefined ? UNKNOWN : <BrokerLink id={leaderId} />),
  },
  { title: 'Stable', kind: 'number', cell: ({ lastStableOffset }) => formatCount(lastStableOffset) },
  { title: 'Mirror end', kind: 'number', cell: ({ endOffset }) => formatCount(endOffset) },
  { title: 'Source end', kind: 'number', cell: ({ sourceEndOffset }) => formatCount(sourceEndOffset) },
  { title: 'Lag', kind: 'number', cell: ({ lag }) => formatCount(lag) },
  { title: 'Lag time', kind: 'number', cell: ({ lagDuration }) => formatLagTime(lagDuration) },
  {
    title: 'Details',
    kind: 'text',
    cell: (partition) => (
      <>
        {partition.stop && <Badge tone="danger">stopped</Badge>}{' '}
        <Prose text={[partition.errorMessage, ...lossesOf(partition)].join(' ')} />
      </>
    ),
  },
];

function actionsOf(topic: MirrorTopic, partitions: readonly MirrorPartition[]): readonly MirrorAction[] {
  const { state, stoppedPartitionCount } = topic;
  const actions = ACTIONS.get(state) ?? [];
  if (stoppedPartitionCount === 0 || state === State.FAILED) return actions;
  // A stopped partition may be on another page, so its reason may be unknown.
  const truncated = partitions.filter(({ stop }) => stop?.reason === Reason.SOURCE_TRUNCATED);
  const expired = partitions.filter(({ stop }) => stop?.reason === Reason.TOMBSTONES_EXPIRED);
  const offered: MirrorAction[] = [];
  if (expired.length < stoppedPartitionCount) offered.push('truncate');
  if (expired.length > 0) offered.push('accept');
  if (truncated.length + expired.length < stoppedPartitionCount && !actions.includes('resume')) offered.push('resume');
  return [...offered, ...actions];
}

/** One mirror topic and its partitions. */
export function MirrorTopicPage({ link, topic }: { readonly link: string; readonly topic: string }): ReactNode {
  const request = { parent: `mirrorLinks/${link}`, topics: [`topics/${topic}`] };
  const query = useQuery(MirrorService.method.listMirrorTopics, request);
  const partitions = usePagedList(MirrorService.method.listMirrorPartitions, request, { enabled: query.isSuccess });
  const current = query.isSuccess ? query.data.mirrorTopics[0] : undefined;
  return (
    <Page
      title={topic}
      parent={{ label: `Link ${link}`, href: `/mirrors/${link}` }}
      description={
        current && (
          <>
            <TopicBadges topic={current} /> <Link href={`/topics/${topic}`}>Records and configs</Link>
          </>
        )
      }
      actions={
        current && (
          <MirrorActions
            link={link}
            topic={topic}
            actions={actionsOf(current, partitions.query.data?.mirrorPartitions ?? [])}
          />
        )
      }
    >
      <QueryView query={query}>
        {({ mirrorTopics: [mirror] }) =>
          mirror && (
            <>
              <TopicStatus topic={mirror} />
              <ListTable
                list={partitions}
                label="Mirror partitions"
                columns={COLUMNS}
                rows={({ mirrorPartitions }) => mirrorPartitions}
                rowKey={({ partitionIndex }) => partitionIndex}
                empty="The topic has no partition."
              />
            </>
          )
        }
      </QueryView>
    </Page>
  );
}

function TopicStatus({ topic }: { readonly topic: MirrorTopic }): ReactNode {
  const { state, partitionCount, lag, lagDuration, errorMessage, waitingFor } = topic;
  const isWritable = state === State.PROMOTED || state === State.FAILED_OVER;
  const losses = lossesOf(topic);
  return (
    <>
      <Stats
        items={{
          Partitions: formatCount(partitionCount),
          [isWritable || errorMessage !== '' ? 'Last known lag' : 'Lag']: formatCount(lag),
          'Lag time': isWritable ? undefined : formatLagTime(lagDuration),
        }}
      />
      {state === State.FAILED && (
        <Notice tone="danger" title="The mirror has failed, and retains its records">
          <Prose text={errorMessage} />
        </Notice>
      )}
      {waitingFor !== '' && (
        <Notice title={isWritable ? 'The cutover is not confirmed yet' : 'The promotion is waiting'}>
          <Prose text={waitingFor} />
        </Notice>
      )}
      {losses.length > 0 && <Notice tone="warning">{losses.join(' ')}</Notice>}
    </>
  );
}
