// Writes records directly to `_schemas`, as another registry would. That is much faster than registering them.
import { produce } from './clients/kcat.ts';
import type { Cluster } from './cluster.ts';

/** The text of an Avro record `Order` with these fields. */
export const orderSchema = (...fields: object[]) => JSON.stringify({ type: 'record', name: 'Order', fields });

/** Appends records, each a pair of key and value as text. An empty value becomes a tombstone. */
export function appendToSchemasTopic(cluster: Cluster, records: readonly (readonly string[])[]) {
  const input = records.map((record) => `${record.join('\t')}\n`).join('');
  return produce(cluster.bootstrap, '_schemas', input, { flags: ['-K', '\t', '-Z'] });
}

/** Adds Avro schemas with the ids from `firstId`. */
export function seedVersions(
  cluster: Cluster,
  versions: readonly { subject: string; version: number; references?: object[] }[],
  firstId: number,
) {
  const records = versions.map(({ subject, version, references }, index) => {
    const id = firstId + index;
    const schema = orderSchema({ name: `field${id}`, type: 'long', default: 0 });
    const key = { keytype: 'SCHEMA', subject, version, magic: 1 };
    return [JSON.stringify(key), JSON.stringify({ subject, version, id, references, schema, deleted: false })];
  });
  return appendToSchemasTopic(cluster, records);
}
