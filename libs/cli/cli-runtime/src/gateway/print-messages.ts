import { toJson, type DescMessage, type JsonObject, type MessageShape } from '@bufbuild/protobuf';
import { printObject, printRows, type Column, type OutputFormat } from '../output/printer';

/** Converts a message to the JSON of the admin API, including the fields that have their default value. */
export function messageJson<Schema extends DescMessage>(schema: Schema, message: MessageShape<Schema>): JsonObject {
  return toJson(schema, message, { alwaysEmitImplicit: true }) as JsonObject;
}

/** Prints one message. As a table, it has one `name  value` row per field. */
export function printMessage<Schema extends DescMessage>(
  format: OutputFormat,
  schema: Schema,
  message: MessageShape<Schema>,
): Promise<void> {
  return printObject(format, messageJson(schema, message));
}

/** Prints messages as a table with `columns`, or as a list in the JSON of the admin API. */
export function printMessages<Schema extends DescMessage>(
  format: OutputFormat,
  schema: Schema,
  messages: readonly MessageShape<Schema>[],
  columns: readonly Column<MessageShape<Schema>>[],
): Promise<void> {
  const data = format === 'table' ? [] : messages.map((each) => messageJson(schema, each));
  return printRows(format, messages, columns, data);
}
