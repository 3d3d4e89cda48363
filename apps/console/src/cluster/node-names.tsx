import { skipToken, useQuery } from '@connectrpc/connect-query';
import { NodeService } from '@milena/proto/admin/node';
import type { ReactNode } from 'react';
import { useMay } from '../caller/caller';
import { nodeLabel } from './node-label';

/** Returns a function that names a node by its role, whether or not the node responds. */
export function useNodeLabels(): (nodeId: number) => string {
  const request = useMay()('DESCRIBE', 'CLUSTER') ? { pageSize: 1_000 } : skipToken;
  const { data } = useQuery(NodeService.method.listNodes, request);
  const known = [...(data?.nodes ?? []), ...(data?.unreachableNodes ?? [])];
  return (nodeId) => nodeLabel(known.find((node) => node.nodeId === nodeId) ?? { nodeId, roles: [] });
}

/** Lists nodes by their roles, given resource names such as `nodes/401` or `brokers/1`. Other names stay as they are. */
export function NodeNames({ names }: { readonly names: readonly string[] }): ReactNode {
  const labelOf = useNodeLabels();
  const labels = names.map((name) => {
    const [collection, id] = name.split('/');
    if (collection === 'brokers') return `Broker ${id}`;
    return collection === 'nodes' ? labelOf(Number(id)) : name;
  });
  return <span>{labels.join(', ')}</span>;
}
