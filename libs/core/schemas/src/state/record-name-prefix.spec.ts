import { recordNamePrefix } from './record-name-prefix';

const PROTO = `// message Comment {
  message Order { option (o) = { message: "message Text {" }; message Line {} oneof pay { string message = 1; } }
  /* } */ package shop.v1; enum State { A = 0; } message Refund {}`;

it.each([
  ['AVRO', '{"type":"record","name":"Order","namespace":"shop"}', 'shop.Order', ''],
  ['AVRO', '{"type":"record","name":"shop.Order","namespace":"x"}', 'orders-eu-shop.Order', 'orders-eu-'],
  ['AVRO', '{"type":"record","name":"Order"}', 'shop.Order', undefined],
  ['AVRO', '{"type":"record","name":"Order"}', 'orders-value', undefined],
  ['AVRO', '"string"', 'string', ''],
  ['AVRO', '{"type":"array","items":"int"}', 'orders-array', 'orders-'],
  ['AVRO', '["null","string"]', 'string', undefined],
  ['JSON', '{"title":"paid-order"}', 'orders-paid-order', 'orders-'],
  ['JSON', '{"title":""}', 'orders-', undefined],
  ['PROTOBUF', PROTO, 'shop.v1.Order', ''],
  ['PROTOBUF', PROTO, 'orders-shop.v1.Order.Line', 'orders-'],
  ['PROTOBUF', PROTO, 'shop.v1.Refund', ''],
  ['PROTOBUF', PROTO, 'shop.v1.Line', undefined],
  ['PROTOBUF', PROTO, 'Order', undefined],
  ['PROTOBUF', PROTO, 'shop.v1.Comment', undefined],
  ['PROTOBUF', PROTO, 'shop.v1.Order.Text', undefined],
] as const)('finds the record name of %s schema %#', (type, text, subject, expected) => {
  expect(recordNamePrefix(subject, { type, text, references: [] })).toBe(expected);
});

it.each(['\\"', '/* ', "'\\", 'message A {'])('reads two megabytes of %s', (part) => {
  const text = part.repeat(2_000_000 / part.length);
  expect(recordNamePrefix('B', { type: 'PROTOBUF', text, references: [] })).toBeUndefined();
});
