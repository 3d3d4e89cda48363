import type { ConnectError } from '@connectrpc/connect';
import { callUnaryMethod, useTransport } from '@connectrpc/connect-query';
import { ClusterService } from '@milena/proto/admin/cluster';
import { useQuery } from '@tanstack/react-query';
import type { ReactNode } from 'react';
import { formatByteRate, formatMeasure } from '../format/numbers';
import { Empty } from '../ui/notices';
import { Card } from '../ui/page';
import { QueryView } from '../ui/query-view';
import type { Samples } from './samples';
import { appendThroughput } from './throughput-samples';
import { TimeChart } from './time-chart';

/** How long the samples outlive a visit of another page. */
const RETAINED_MS = 1_800_000;

const formatRecordRate = (rate: number): string => `${formatMeasure(rate)}/s`;

/** Charts of the client traffic of one broker, or by default of the whole cluster. */
export function ThroughputCharts({ brokerId }: { readonly brokerId?: number | undefined }): ReactNode {
  const transport = useTransport();
  const query = useQuery<Samples, ConnectError>({
    queryKey: ['throughput', brokerId],
    gcTime: RETAINED_MS,
    queryFn: async ({ client, queryKey, signal }) => {
      const request = { brokerId, includeHistory: true };
      const response = await callUnaryMethod(transport, ClusterService.method.getThroughput, request, { signal });
      return appendThroughput(client.getQueryData<Samples>(queryKey), response, Date.now());
    },
  });
  return (
    <QueryView query={query}>
      {({ timesMs, series: { bytesInPerSecond = [], bytesOutPerSecond = [], recordsInPerSecond = [] } }) =>
        timesMs.length === 0 ? (
          <Card title="Throughput">
            <Empty>No samples yet. An active broker takes one every 5 seconds.</Empty>
          </Card>
        ) : (
          <div className="columns">
            <Card title="Bytes per second">
              <TimeChart
                label="Bytes per second"
                timesMs={timesMs}
                series={{ In: bytesInPerSecond, Out: bytesOutPerSecond }}
                format={formatByteRate}
                isBinary
              />
            </Card>
            <Card title="Records per second">
              <TimeChart
                label="Records per second"
                timesMs={timesMs}
                series={{ In: recordsInPerSecond }}
                format={formatRecordRate}
              />
            </Card>
          </div>
        )
      }
    </QueryView>
  );
}
