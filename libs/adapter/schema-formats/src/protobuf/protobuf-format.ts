import { type DescMessage, fromBinary, fromJson, toBinary } from '@bufbuild/protobuf';
import { nestedTypes } from '@bufbuild/protobuf/reflect';
import { type FileDescriptorProto, FileDescriptorProtoSchema } from '@bufbuild/protobuf/wkt';
import { MalformedInput } from '@milena/bytes';
import { failure, type Result, success } from '@milena/model';
import { compareProtobuf } from '@milena/schemas';
import type { SchemaFormat } from '../schema-format';
import { compatibilityModel } from './compatibility-model';
import { FieldType, joinName, messagesOf } from './descriptors';
import { parseExactJson, stringifyExactJson } from './exact-json';
import { loadSchema, type ProtobufSchema } from './load-schema';
import { type CountedEntries, inIndexOrder, isMapEntry } from './map-entries';
import { readMessageIndexes, writeMessageIndexes } from './message-indexes';
import { printFile, type PrintOptions } from './print-file';
import { messageOf } from './source-error';
import { toReadableJson } from './to-readable-json';
import { checkWireFormat } from './wire-check';

/** Protobuf schemas, given as `.proto` source or as a FileDescriptorProto in base64. Payloads convert to ProtoJSON. */
export const protobufFormat: SchemaFormat<ProtobufSchema> = {
  parse: loadSchema,

  forms({ canonical, file, names, registry, counted, isDescriptor }) {
    rejectMessagesAfterGroups(file.proto);
    const print = (options: Pick<PrintOptions, 'isSorted' | 'layout' | 'counted'>): string =>
      printFile(file.proto, { names, registry, ...options });
    // With normalization, Java sends source and counts no entry type. Python sends a descriptor, and counts them all the same.
    const normalizedEntries: CountedEntries = isDescriptor ? counted : new Set();
    const sorted = print({ isSorted: true, layout: 'comparable', counted });
    const isRenumbered = normalizedEntries.size < counted.size;
    return {
      canonical,
      normalized: print({ isSorted: true, layout: 'source', counted: normalizedEntries }),
      keys: {
        asWritten: print({ isSorted: false, layout: 'comparable', counted }),
        sorted,
        normalized: isRenumbered ? print({ isSorted: true, layout: 'comparable', counted: normalizedEntries }) : sorted,
      },
    };
  },

  compare: ({ reader, writer }) =>
    compareProtobuf({ reader: compatibilityModel(reader), writer: compatibilityModel(writer) }),

  serialize: ({ file, counted }) =>
    Buffer.from(toBinary(FileDescriptorProtoSchema, inIndexOrder(file.proto, counted))).toString('base64'),

  decode: (schema, payload, { framing, messageName }) =>
    attempt('Cannot decode the payload as Protobuf', () => {
      const { registry } = schema;
      const { message, body } =
        framing === 'confluent'
          ? readMessageIndexes(schema, payload)
          : { message: findMessage(schema, messageName), body: payload };
      checkWireFormat(message, body, registry);
      const json = stringifyExactJson(toReadableJson(message, fromBinary(message, body), registry));
      return { json, typeName: message.typeName };
    }),

  encode: (schema, text, { framing, messageName }) =>
    attempt('Cannot encode the JSON text as Protobuf', () => {
      const { registry } = schema;
      const message = findMessage(schema, messageName);
      const body = toBinary(message, fromJson(message, parseExactJson(message, text, registry), { registry }));
      return framing === 'confluent' ? Buffer.concat([writeMessageIndexes(message, schema.counted), body]) : body;
    }),
};

/**
 * Confluent's Java client does not count a group in the indexes of the messages after it, and other clients do, so they
 * would read each other's records as another type. A stored schema of that kind stays readable.
 */
function rejectMessagesAfterGroups(file: FileDescriptorProto): void {
  for (const { name, message } of messagesOf(file)) {
    const groupFields = [...message.field, ...message.extension].filter(({ type }) => type === FieldType.GROUP);
    const groups = new Set(groupFields.map(({ typeName }) => typeName.split('.').at(-1)));
    const types = message.nestedType.filter((type) => !isMapEntry(type)).map((type) => type.name);
    const last = types.findLast((type) => !groups.has(type));
    if (last === undefined || types.slice(0, types.indexOf(last)).every((type) => !groups.has(type))) continue;
    throw new MalformedInput(
      `Invalid Protobuf schema: message ${joinName(name, last)} follows a group, so Java and other clients would give it different indexes. Declare it before the groups.`,
    );
  }
}

function attempt<T>(context: string, convert: () => T): Result<T> {
  try {
    return success(convert());
  } catch (error) {
    return failure('INVALID_RECORD', `${context}: ${messageOf(error)}.`);
  }
}

/** Finds a message of the schema itself by its name, with or without the package; the first if there is no name. */
function findMessage({ file }: ProtobufSchema, name: string | undefined): DescMessage {
  const messages = [...nestedTypes(file)].filter((type) => type.kind === 'message');
  const named = (fullName: string) => messages.find(({ typeName }) => typeName === fullName);
  const message =
    name === undefined
      ? file.messages[0]
      : (named(name.replace(/^\./, '')) ?? named(joinName(file.proto.package, name)));
  if (message === undefined) throw new Error(`the schema has no message${name === undefined ? '' : ` '${name}'`}`);
  return message;
}
