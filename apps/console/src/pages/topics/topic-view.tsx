import { useQuery } from '@connectrpc/connect-query';
import { TopicService, type Topic } from '@milena/proto/admin/topic';
import type { ReactNode } from 'react';
import { filterLiteral } from '../../api/filter-literal';
import { useMay } from '../../caller/caller';
import { ConfigTable } from '../../cluster/config-table';
import { formatBytes, formatCount, formatMeasure } from '../../format/numbers';
import { ActionButton } from '../../ui/action';
import { Stats } from '../../ui/facts';
import { NotFoundPage, Page, Tabs } from '../../ui/page';
import { QueryView, useIsStale } from '../../ui/query-view';
import { MirrorBadge } from './mirror-badge';
import { PartitionList } from './partition-list';
import { PartitionsByBroker } from './partitions-by-broker';
import { RecordBrowser } from './records/record-browser';
import { DeleteTopicForm } from './topic-forms';
import { TopicGroups } from './topic-groups';
import { TopicHealth } from './topic-health';
import { TopicSubjects } from './topic-subjects';
import { TopicTiering } from './topic-tiering';

const VIEWS = new Map<string | undefined, (topic: Topic) => ReactNode>([
  [undefined, (topic) => <RecordBrowser key={topic.uid} topic={topic} />],
  ['partitions', (topic) => <PartitionList topic={topic} />],
  ['brokers', (topic) => <PartitionsByBroker topic={topic} />],
  ['tiering', (topic) => <TopicTiering topic={topic} />],
  ['groups', (topic) => <TopicGroups topic={topic} />],
  ['schemas', ({ name }) => <TopicSubjects topic={name.slice('topics/'.length)} />],
  ['configs', ({ name }) => <ConfigTable kind="topics" id={name.slice('topics/'.length)} />],
]);

/** One topic: its key figures, and the view that the last segment of the path selects. */
export function TopicView(props: { readonly topic: string; readonly view: string | undefined }): ReactNode {
  const may = useMay();
  const query = useQuery(TopicService.method.getTopic, { name: `topics/${props.topic}` });
  const measured = useMeasuredTopic(props.topic, query.data !== undefined);
  const view = VIEWS.get(props.view);
  if (view === undefined) return <NotFoundPage />;
  const path = `/topics/${encodeURIComponent(props.topic)}`;
  const tabs = {
    Records: path,
    Partitions: `${path}/partitions`,
    'By broker': `${path}/brokers`,
    ...(query.data?.topic?.tiered === true && may('DESCRIBE', 'CLUSTER') && { 'Tiered storage': `${path}/tiering` }),
    ...(may('DESCRIBE', 'CLUSTER') && { Groups: `${path}/groups` }),
    ...(may('DESCRIBE', 'SUBJECT') && { Schemas: `${path}/schemas` }),
    Configs: `${path}/configs`,
  };
  const mayDelete = may('DELETE', 'TOPIC', props.topic) || may('DELETE', 'CLUSTER');
  const actions = (
    // The key closes the dialog if the topic is re-created, because the request names the topic and not its id.
    <ActionButton
      key={query.data?.topic?.uid}
      label="Delete topic"
      variant="danger"
      isAllowed={mayDelete && query.isSuccess && query.data.topic?.internal === false}
    >
      <DeleteTopicForm topic={props.topic} />
    </ActionButton>
  );
  return (
    <Page
      title={props.topic}
      parent={{ label: 'Topics', href: '/topics' }}
      description={
        query.data?.topic && (
          <>
            <TopicHealth topic={measured ?? query.data.topic} />{' '}
            <MirrorBadge topic={props.topic} mirror={query.data.topic.mirror} />
          </>
        )
      }
      actions={actions}
    >
      <QueryView query={query}>
        {({ topic }) =>
          topic && (
            <>
              <TopicStats topic={topic} measured={measured} />
              <Tabs links={tabs} />
              {view(topic)}
            </>
          )
        }
      </QueryView>
    </Page>
  );
}

/** The topic with its health, size and rates, which need the brokers. Undefined while they are unknown. */
function useMeasuredTopic(topic: string, enabled: boolean): Topic | undefined {
  const includeSizes = useMay()('DESCRIBE', 'CLUSTER');
  const filter = `name = ${filterLiteral(`topics/${topic}`)}`;
  const request = { filter, includeInternal: true, includeHealth: true, includeSizes, includeThroughput: true };
  const query = useQuery(TopicService.method.listTopics, request, { enabled });
  return useIsStale(query) ? undefined : query.data?.topics[0];
}

function TopicStats({ topic, measured }: { readonly topic: Topic; readonly measured: Topic | undefined }): ReactNode {
  const includeSizes = useMay()('DESCRIBE', 'CLUSTER');
  const { sizeBytes, remoteBytes, throughput } = measured ?? {};
  return (
    <Stats
      items={{
        Partitions: formatCount(topic.partitionCount),
        Replicas: topic.replicationFactor,
        [topic.tiered ? 'Local size' : 'Size']: includeSizes ? formatBytes(sizeBytes) : undefined,
        'Remote size': includeSizes && topic.tiered ? formatBytes(remoteBytes) : undefined,
        'Records/s': formatMeasure(throughput?.recordsInPerSecond),
        'In/s': formatBytes(throughput?.bytesInPerSecond),
        'Out/s': formatBytes(throughput?.bytesOutPerSecond),
      }}
    />
  );
}
