import { useQuery } from '@connectrpc/connect-query';
import { MetadataService, type MetadataLogRecord } from '@milena/proto/admin/metadata';
import type { ReactNode } from 'react';
import { Link } from 'wouter';
import { topicOf } from '../../cluster/topic-of';
import { formatTime } from '../../format/time';
import { TraceLink } from '../../history/trace-link';
import { Facts } from '../../ui/facts';
import { Grpcurl } from '../../ui/grpcurl';
import { Empty } from '../../ui/notices';
import { Card, Page } from '../../ui/page';
import { HistoryView } from './history-view';

/** One record of the metadata log, with its fields. */
export function RecordView({ offset }: { readonly offset: bigint }): ReactNode {
  const method = MetadataService.method.listMetadataRecords;
  const request = {
    start: { case: 'startOffset', value: offset },
    end: { case: 'endOffset', value: offset + 1n },
  } as const;
  const query = useQuery(method, request, { refetchInterval: false });
  return (
    <Page title={`Record ${offset}`} parent={{ label: 'Metadata log', href: '/metadata' }}>
      <HistoryView query={query}>
        {({ records: [record], highWatermark = 0n }) => {
          if (record !== undefined) return <Details record={record} />;
          if (offset >= highWatermark) return <Empty>The metadata log has not reached this offset yet.</Empty>;
          return <Empty>This record changes nothing, or your ACLs do not allow you to see it.</Empty>;
        }}
      </HistoryView>
      <Grpcurl method={method} request={() => request} />
    </Page>
  );
}

function Details({ record }: { readonly record: MetadataLogRecord }): ReactNode {
  const { offset, epoch, time, type, summary, fields, topic, traceId } = record;
  const topicHistory = `/metadata?${new URLSearchParams({ resource: topic })}`;
  return (
    <>
      <Card title={summary}>
        <Facts
          items={{
            Type: type,
            Time: formatTime(time, 'ms'),
            'Controller epoch': epoch,
            Topic: topic === '' ? undefined : <Link href={topicHistory}>All records of {topicOf(topic)}</Link>,
            Trace: traceId === '' ? undefined : <TraceLink traceId={traceId} />,
            Cluster: <Link href={`/metadata/state?at=${offset}`}>State at {`${offset}`}</Link>,
          }}
        />
      </Card>
      <Card title="Fields" description="Secrets and znode data are left out.">
        {fields === undefined ? (
          <Empty>The fields are too large to show.</Empty>
        ) : (
          <Facts
            items={Object.fromEntries(
              Object.entries(fields).map(([name, value]) => [name, <code key={name}>{JSON.stringify(value)}</code>]),
            )}
          />
        )}
      </Card>
    </>
  );
}
