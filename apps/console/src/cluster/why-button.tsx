import { Code } from '@connectrpc/connect';
import { useQuery } from '@connectrpc/connect-query';
import { MetadataService, type GetExplanationResponse } from '@milena/proto/admin/metadata';
import { useState, type ReactNode } from 'react';
import { Link } from 'wouter';
import { Timeline, TimelineEntry } from '../history/timeline';
import { Button } from '../ui/button';
import { DialogButton } from '../ui/dialog';
import { Grpcurl } from '../ui/grpcurl';
import { Badge, Empty } from '../ui/notices';
import { QueryView } from '../ui/query-view';
import { useMay } from '../caller/caller';

const STEPS_AT_ONCE = 25;

/**
 * Opens the metadata records that explain the state of a resource, e.g. `topics/orders/partitions/0`. The button is
 * omitted if the caller lacks DESCRIBE on the cluster.
 */
export function WhyButton({ resource }: { readonly resource: string }): ReactNode {
  return (
    useMay()('DESCRIBE', 'CLUSTER') && (
      <DialogButton label="Why?" aria-label={`Why? ${resource}`} title={`Why? ${resource}`} variant="quiet" isWide>
        <Explanation resource={resource} />
      </DialogButton>
    )
  );
}

function Explanation({ resource }: { readonly resource: string }): ReactNode {
  const method = MetadataService.method.getExplanation;
  // An explanation replays the log, so it is neither polled nor cached.
  const query = useQuery(method, { resource }, { refetchInterval: false, refetchOnWindowFocus: false, gcTime: 0 });
  return (
    <>
      <p className="muted">
        The changes that led to the current state, newest first.{' '}
        <Link href={`/metadata?${new URLSearchParams({ resource })}`}>Open the metadata log</Link>
      </p>
      {query.error?.code === Code.NotFound ? (
        <Empty>No retained metadata record mentions this resource. A config that was never set has its default.</Empty>
      ) : (
        <QueryView query={query}>{(response) => <Steps response={response} />}</QueryView>
      )}
      <Grpcurl method={method} request={() => ({ resource })} />
    </>
  );
}

function Steps({ response: { steps, truncated } }: { readonly response: GetExplanationResponse }): ReactNode {
  const [count, setCount] = useState(STEPS_AT_ONCE);
  const shown = steps.slice(-count).reverse();
  return (
    <>
      <Timeline label="Changes">
        {shown.map(
          ({ record, cause, causeUnknown }, index) =>
            record && (
              <TimelineEntry key={index} record={record} tone={cause ? 'warning' : 'info'}>
                {cause && <Badge tone="warning">Cause</Badge>}
                {record.fromSnapshot && <Badge>Snapshot</Badge>}
                {record.summary}
                {causeUnknown && <span className="muted"> Cause unknown: the metadata log does not record it.</span>}
              </TimelineEntry>
            ),
        )}
      </Timeline>
      {count < steps.length && <Button onPress={() => setCount(count + STEPS_AT_ONCE)}>Show older changes</Button>}
      {count >= steps.length && truncated && <p className="muted">The metadata log has older changes.</p>}
    </>
  );
}
