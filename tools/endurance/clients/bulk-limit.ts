import { flowOf, type Entry } from '../history.ts';
import { BULK, BULK_TOPIC, flowsOf, type Variant } from './workload.ts';

/**
 * Returns a function that takes each entry of the clients. Whenever the slowest group has advanced in its slowest
 * partition of the bulk topic, that returns the sequence number below which the bulk producer may now send.
 */
export function createBulkLimit({ clients, topics }: Variant) {
  const flows = clients.flatMap((client) => flowsOf(client, topics));
  const readUpTo = new Map(flows.filter((flow) => flow.includes(` reads ${BULK_TOPIC}-`)).map((flow) => [flow, 0]));
  return (entry: Entry) => {
    const flow = flowOf(entry) ?? '';
    if (entry.type !== 'read' || entry.sequence <= (readUpTo.get(flow) ?? Infinity)) return undefined;
    const before = Math.min(...readUpTo.values());
    const slowest = Math.min(...readUpTo.set(flow, entry.sequence).values());
    return slowest > before ? slowest + BULK.leadRecords : undefined;
  };
}
