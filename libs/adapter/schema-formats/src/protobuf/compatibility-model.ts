import type { DescExtension, DescField } from '@bufbuild/protobuf';
import { nestedTypes } from '@bufbuild/protobuf/reflect';
import { FeatureSet_FieldPresence } from '@bufbuild/protobuf/wkt';
import type { ProtobufField, ProtobufModel, ProtobufType } from '@milena/schemas';
import { Label } from './descriptors';
import { scalarKeyword } from './literals';
import type { ProtobufSchema } from './load-schema';

/** Reduces a schema to the model that the compatibility rules compare. The features of editions are resolved. */
export function compatibilityModel({ file, registry }: ProtobufSchema): ProtobufModel {
  const messages = new Map<string, ProtobufField[]>();
  for (const type of registry) if (type.kind === 'message') messages.set(type.typeName, type.fields.map(fieldOf));
  for (const type of registry) if (type.kind === 'extension') messages.get(type.extendee.typeName)?.push(fieldOf(type));
  const declared = [...nestedTypes(file)].filter(({ kind }) => kind === 'message').map(({ typeName }) => typeName);
  return { packageName: file.proto.package, declared, messages };
}

function fieldOf(field: DescField | DescExtension): ProtobufField {
  const singular = field.presence === FeatureSet_FieldPresence.LEGACY_REQUIRED ? 'required' : 'optional';
  const label = field.proto.label === Label.REPEATED ? 'repeated' : singular;
  const { name, number, oneof, proto } = field;
  const { syntax } = (field.kind === 'field' ? field.parent : field).file.proto;
  const isImplied = proto.label === Label.OPTIONAL && !proto.proto3Optional && !['', 'proto2'].includes(syntax);
  const hasLabel = !isImplied && oneof === undefined && field.fieldKind !== 'map';
  const common = {
    name,
    number,
    label,
    hasLabel,
    isExtension: field.kind === 'extension',
    oneof: oneof?.name,
  } as const;
  const value = elementType(field);
  if (field.fieldKind !== 'map') return { ...common, type: value };
  const key = scalarType(field.mapKey, field);
  return { ...common, type: { kind: 'map', name: `map<${key.name}, ${value.name}>`, key, value } };
}

function elementType(field: DescField | DescExtension): ProtobufType {
  if (field.message !== undefined) {
    return { kind: field.delimitedEncoding ? 'group' : 'message', name: field.message.typeName };
  }
  if (field.enum === undefined) return scalarType(field.scalar, field);
  const { typeName, open, values } = field.enum;
  return { kind: 'enum', name: typeName, isClosed: !open, numbers: values.map(({ number }) => number) };
}

function scalarType(type: number, { utf8Validation }: DescField | DescExtension): ProtobufType {
  const name = scalarKeyword(type);
  return { kind: 'scalar', name, verifiesUtf8: name === 'string' && utf8Validation };
}
