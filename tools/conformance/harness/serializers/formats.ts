// The schemas and values with which the serializers are tested (README.md).
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../cluster.ts';
import { run } from '../process.ts';

/** A schema and the schemas that it references (README.md). */
export type SchemaFormat = { schemas: { name: string; text: string }[] } & (
  { type: 'AVRO' | 'JSON'; message?: undefined } | { type: 'PROTOBUF'; message: string; descriptors: string }
);

/** The options and the result of each action of a serializer's wrapper (README.md). */
export interface SerializerActions {
  write: [{ topic: string; format: SchemaFormat; setting: SerializerSetting; values: string[] }, unknown];
  read: [{ topics: string[]; format: SchemaFormat; count: number }, string[]];
}

/** A format with a value that conforms to it. */
export interface FormatSample {
  name: string;
  value: object;
  format: SchemaFormat;
}

/** How a serializer finds the id of its schema (README.md). */
export type SerializerSetting = 'default' | 'lookup' | 'normalize' | 'latest';

const directory = join(import.meta.dirname, 'schemas');
const schema = (file: string, name = file) => ({ name, text: readFileSync(join(directory, file), 'utf8') });
const customer = { name: 'Zoë', address: { city: '서울' } };
const order = { tags: ['new', 'paid'], weight: 1.5, customer };

/** Returns the formats, each with its `name` and a `value` whose `name` the caller sets. buf writes a file into `scratch`. */
export async function loadFormats(scratch: string): Promise<FormatSample[]> {
  const buf = join(root, 'node_modules', '@bufbuild', 'buf', 'bin', 'buf');
  const output = join(scratch, 'descriptors.binpb');
  const flags = ['--as-file-descriptor-set', '--exclude-source-info', '-o', output];
  await run(process.execPath, [buf, 'build', '--config', '{"version":"v2"}', ...flags], { cwd: directory });
  const protobuf = (message: string, ...files: string[]): SchemaFormat => ({
    type: 'PROTOBUF',
    schemas: ['address.proto', ...files].map((file) => schema(file)),
    message,
    descriptors: readFileSync(output, 'base64'),
  });
  const avro = [schema('address.avsc', 'shop.Address'), schema('customer.avsc', 'shop.Customer'), schema('order.avsc')];
  const json = [schema('address.json'), schema('customer.json'), schema('order.json')];
  const placed = { tags: ['new'], quantity: -3, address: customer.address, times: { paid: '2026-01-02T03:04:05Z' } };
  return [
    { name: 'avro', value: customer, format: { type: 'AVRO', schemas: avro.slice(0, 2) } },
    { name: 'json', value: customer, format: { type: 'JSON', schemas: json.slice(0, 2) } },
    { name: 'protobuf', value: customer, format: protobuf('shop.Customer', 'customer.proto') },
    // An order references a customer, which references an address.
    { name: 'indirect-avro', value: order, format: { type: 'AVRO', schemas: avro } },
    { name: 'indirect-json', value: order, format: { type: 'JSON', schemas: json } },
    { name: 'indirect-protobuf', value: order, format: protobuf('shop.Order', 'customer.proto', 'order.proto') },
    { name: 'nested-protobuf', value: placed, format: protobuf('shop.Events.Placed', 'events.proto') },
  ];
}
