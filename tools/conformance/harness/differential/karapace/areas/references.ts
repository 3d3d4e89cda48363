import type { RecordingRegistryClient } from '../recording-registry-client.ts';
import { avro, json, protobuf, record, type SchemaReference } from '../schemas.ts';

const FORMATS = {
  avro: {
    name: 'Money',
    base: avro(record('Money', ['cents', 'long'])),
    user: (references: readonly SchemaReference[] | undefined) => avro(record('Order', ['price', 'Money']), references),
  },
  json: {
    name: 'money.json',
    base: json({ type: 'integer', title: 'Money' }),
    user: (references: readonly SchemaReference[] | undefined) =>
      json({ type: 'object', properties: { price: { $ref: 'money.json' } } }, references),
  },
  protobuf: {
    name: 'money.proto',
    base: protobuf('message Money { int64 cents = 1; }'),
    user: (references: readonly SchemaReference[] | undefined) =>
      protobuf('import "money.proto"; message Order { Money price = 1; }', references),
  },
};

export async function sendRequests(registry: RecordingRegistryClient) {
  for (const [format, { name, base, user }] of Object.entries(FORMATS)) {
    const subject = `money-${format}`;
    const orders = `/subjects/orders-${format}`;
    const send = (title: string, request: string, body?: object) => registry.send(`${format}, ${title}`, request, body);
    await send('register the base', `POST /subjects/${subject}/versions`, base);
    await send('register without the reference', `POST ${orders}-alone/versions`, user(undefined));
    await send('reference an unknown version', `POST ${orders}/versions`, user([{ name, subject, version: 2 }]));
    const { id } = await send('register', `POST ${orders}/versions`, user([{ name, subject, version: 1 }]));
    await send('reference the latest', `POST ${orders}/versions`, user([{ name, subject, version: -1 }]));
    await send('by id', `GET /schemas/ids/${id}`);
    await send('find', `POST ${orders}`, user([{ name, subject, version: 1 }]));
    await send('referenced by', `GET /subjects/${subject}/versions/1/referencedby`);
    await send('delete the referenced version', `DELETE /subjects/${subject}/versions/1`);
    await send('delete the referenced subject', `DELETE /subjects/${subject}`);
    await send('delete the referrer', `DELETE ${orders}`);
    await send('referenced by a deleted schema', `GET /subjects/${subject}/versions/1/referencedby`);
    await send('remove the referrer', `DELETE ${orders}?permanent=true`);
    await send('delete the base', `DELETE /subjects/${subject}`);
  }
}
