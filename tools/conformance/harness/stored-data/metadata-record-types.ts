import { join } from 'node:path';
import { runMilena } from '../cluster.ts';

/** Counts the records in the metadata log of a stopped cluster by their type. */
export async function metadataRecordTypes(data: string) {
  const { stdout } = await runMilena(['metadata', 'dump', join(data, 'controller-101'), '-o', 'ndjson']);
  const records = stdout
    .trim()
    .split('\n')
    .map((line): { type: string } => JSON.parse(line));
  const byType = Object.entries(Object.groupBy(records, ({ type }) => type));
  return Object.fromEntries(byType.map(([type, ofType]) => [type, ofType?.length]));
}
